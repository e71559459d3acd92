// SPDX-License-Identifier: BSD-2-Clause
package counter;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPResponse;

/** Responds with the request's body and the number of calls that this instance has served. */
public class Counter implements RequestHandler<APIGatewayV2HTTPEvent, APIGatewayV2HTTPResponse> {
	private long calls;

	@Override
	public APIGatewayV2HTTPResponse handleRequest(APIGatewayV2HTTPEvent event, Context context) {
		calls++;
		context.getLogger().log("call " + calls + "\n");
		return APIGatewayV2HTTPResponse.builder()
				.withStatusCode(200)
				.withBody(event.getBody() + " " + calls)
				.build();
	}
}
