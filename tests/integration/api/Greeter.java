// SPDX-License-Identifier: BSD-2-Clause
import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import java.util.Map;

/** The Lambda handler of aws_clients.sh. The name in the event selects its behaviour. */
public class Greeter implements RequestHandler<Map<String, String>, Map<String, Object>> {
    @Override
    public Map<String, Object> handleRequest(Map<String, String> event, Context context) {
        String name = event.getOrDefault("name", "nobody");
        context.getLogger().log("greeting " + name);
        if (name.equals("throw")) {
            throw new IllegalArgumentException("no such person");
        }
        while (name.equals("sleep")) {
            java.util.concurrent.locks.LockSupport.park();
        }
        Object custom = context.getClientContext() != null
            ? context.getClientContext().getCustom() : Map.of();
        return Map.of("greeting", "hello, " + name, "id", context.getAwsRequestId(), "custom", custom);
    }
}
