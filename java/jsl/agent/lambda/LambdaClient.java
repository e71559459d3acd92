/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.lambda;

import com.amazonaws.services.lambda.runtime.Client;
import com.amazonaws.services.lambda.runtime.ClientContext;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import jsl.agent.json.Json;

/** The header X-Amz-Client-Context of an Invoke. A part that it lacks is null. */
final class LambdaClient implements ClientContext {
	private final Client client;
	private final Map<String, String> custom;
	private final Map<String, String> environment;

	private static final class Application implements Client {
		private final Map<String, String> fields;

		Application(Map<String, String> fields) {
			this.fields = fields;
		}

		@Override
		public String getInstallationId() {
			return fields.get("installation_id");
		}

		@Override
		public String getAppTitle() {
			return fields.get("app_title");
		}

		@Override
		public String getAppVersionName() {
			return fields.get("app_version_name");
		}

		@Override
		public String getAppVersionCode() {
			return fields.get("app_version_code");
		}

		@Override
		public String getAppPackageName() {
			return fields.get("app_package_name");
		}
	}

	/** @param header a JSON object in base64; the gateway has checked that */
	LambdaClient(String header) {
		Map<?, ?> parts = (Map<?, ?>)Json.read(Base64.getDecoder().decode(header));
		Map<String, String> application = textsOf(parts.get("client"));

		client = application == null ? null : new Application(application);
		custom = textsOf(parts.get("custom"));
		environment = textsOf(parts.get("env"));
	}

	private static Map<String, String> textsOf(Object part) {
		Map<String, String> texts = new LinkedHashMap<>();

		if (!(part instanceof Map))
			return null;
		for (Map.Entry<?, ?> member : ((Map<?, ?>)part).entrySet())
			texts.put((String)member.getKey(), Json.textOf(member.getValue()));
		return texts;
	}

	@Override
	public Client getClient() {
		return client;
	}

	@Override
	public Map<String, String> getCustom() {
		return custom;
	}

	@Override
	public Map<String, String> getEnvironment() {
		return environment;
	}
}
