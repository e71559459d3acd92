// SPDX-License-Identifier: BSD-2-Clause
// Uses Greeter.java through AWS's SDK for JavaScript. aws_clients.sh sets the environment.
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import console from "node:console";
import process from "node:process";
import * as aws from "@aws-sdk/client-lambda";

// Without an endpoint the client would use AWS.
const endpoint = process.env.JSL_GATEWAY;
assert.match(endpoint, /^http:\/\/127(\.\d+){3}:\d+$/);
const client = new aws.LambdaClient({ endpoint, region: "us-east-1" });
const FunctionName = "greeter";

const invoke = (name, more) =>
  client.send(new aws.InvokeCommand({ FunctionName, Payload: JSON.stringify({ name }), ...more }));
const payload = (answer) => JSON.parse(answer.Payload.transformToString());

const ClientContext = Buffer.from('{"custom":{"a":"b"}}').toString("base64");
let answer = await invoke("Zoë", { LogType: "Tail", Qualifier: "1", ClientContext });
assert.deepEqual([answer.StatusCode, answer.ExecutedVersion], [200, "1"]);
assert.deepEqual(payload(answer), {
  greeting: "hello, Zoë",
  id: answer.$metadata.requestId,
  custom: { a: "b" },
});
assert.match(Buffer.from(answer.LogResult, "base64").toString(), /\ngreeting Zoë\nEND /);

answer = await invoke("throw");
assert.deepEqual([answer.FunctionError, answer.$metadata.attempts], ["Unhandled", 1]);
assert.equal(payload(answer).errorType, "java.lang.IllegalArgumentException");

assert.equal((await invoke("later", { InvocationType: "Event" })).StatusCode, 202);
assert.equal((await invoke("never", { InvocationType: "DryRun" })).StatusCode, 204);

answer = await client.send(new aws.GetFunctionCommand({ FunctionName }));
assert.equal(answer.Configuration.Handler, "Greeter");
await aws.waitUntilFunctionActiveV2({ client, maxWaitTime: 60 }, { FunctionName });
await aws.waitUntilFunctionUpdated({ client, maxWaitTime: 60 }, { FunctionName });

const versions = [];
for await (const page of aws.paginateListVersionsByFunction(
  { client, pageSize: 1 },
  { FunctionName },
)) {
  versions.push(page.Versions.map((version) => version.Version));
}
assert.deepEqual(versions, [["$LATEST"], ["1"]]);
answer = await client.send(new aws.ListFunctionsCommand({}));
assert.deepEqual(
  answer.Functions.map((f) => f.FunctionName),
  [FunctionName, "zipped"],
);

await assert.rejects(invoke("a", { FunctionName: "none" }), (error) => {
  assert.match(error.message, /no such function/);
  return error instanceof aws.ResourceNotFoundException;
});
await assert.rejects(client.send(new aws.DeleteFunctionCommand({ FunctionName })), {
  name: "UnsupportedOperationException",
  message: /jsl-client deploy/,
});
console.log("ok: the SDK for JavaScript");
