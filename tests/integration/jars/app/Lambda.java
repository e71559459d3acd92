/* SPDX-License-Identifier: BSD-2-Clause */
package app;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import java.util.ArrayList;
import java.util.List;

/** The probe as a handler for Lambda. */
public class Lambda implements RequestHandler<List<String>, List<String>> {
	@Override
	public List<String> handleRequest(List<String> questions, Context context) {
		List<String> answers = new ArrayList<>();

		try {
			for (String question : questions)
				answers.add(Probe.answer(question));
		} catch (Exception e) {
			throw new IllegalStateException(e);
		}
		return answers;
	}
}
