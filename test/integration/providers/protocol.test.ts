import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import * as rpc from "@pulumi/pulumi/proto/provider_pb.js";
import { Empty } from "google-protobuf/google/protobuf/empty_pb.js";
import { Struct } from "google-protobuf/google/protobuf/struct_pb.js";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { Provider, type Resource, secret, UNKNOWN, type Values } from "../../support/pulumi/provider.js";

const LOCAL = "command:local:Command";
const REMOTE = "command:remote:Command";
const URN = `urn:pulumi:test::doubles::test:index:Parent$${LOCAL}::it`;
/** The provider returns an unknown secret as an output value without content. */
const UNKNOWN_SECRET = { "4dabf18193072939515e22adb298388d": "d0e6a833031e9bbcd3f4e8bde6ca49a4", secret: true };
const { ADD, ADD_REPLACE, DELETE, UPDATE, UPDATE_REPLACE } = rpc.PropertyDiff.Kind;

let provider: Provider;
beforeEach(async () => {
  provider = await Provider.start("command");
});
afterEach(() => provider?.stop());

/** These tests need the plugin's process, and the calls and response fields that `Provider` hides. */
const raw = (of = provider) =>
  of as unknown as { child: ChildProcess; call<T>(method: string, request: unknown): Promise<T> };
const struct = (values: Values) => Struct.fromJavaScript(values as Parameters<typeof Struct.fromJavaScript>[0]);
const started = () => vi.waitFor(() => expect(provider.logs).not.toEqual([]), { timeout: 15_000 });

async function detailedDiff(resource: Resource, args: Values, ignored: string[] = []): Promise<Values> {
  const request = new rpc.DiffRequest().setUrn(URN).setIgnorechangesList(ignored).setOlds(struct(resource.state));
  request.setOldInputs(struct(resource.inputs)).setNews(struct(await provider.check(LOCAL, args)));
  const response = (await raw().call<rpc.DiffResponse>("diff", request)).toObject();
  const { DIFF_NONE, DIFF_SOME } = rpc.DiffResponse.DiffChanges;
  expect(response.hasdetaileddiff).toBe(true);
  expect(response.changes).toBe(response.detaileddiffMap.length > 0 ? DIFF_SOME : DIFF_NONE);
  return Object.fromEntries(response.detaileddiffMap.map(([path, { kind }]) => [path, kind]));
}

describe("check", () => {
  test("adds nested defaults, and keeps zeros, unknowns and nested secrets", async () => {
    const defaults = { user: "root", port: 22, dialErrorLimit: 10, perDialTimeout: 15 };
    const hop = { host: UNKNOWN, port: UNKNOWN, dialErrorLimit: 0, password: secret("a") };
    expect(await provider.check(REMOTE, { connection: { ...hop, proxy: { host: UNKNOWN } } })).toEqual({
      addPreviousOutputInEnv: true,
      connection: secret({ ...defaults, ...hop, proxy: { ...defaults, host: UNKNOWN } }),
    });
    expect((await provider.check(REMOTE, { connection: UNKNOWN })).connection).toEqual(UNKNOWN_SECRET);
  });

  test("keeps empty values, and drops nulls and an unknown list of strings", async () => {
    const empty = { stdin: "", triggers: [], environment: {}, addPreviousOutputInEnv: false };
    expect(await provider.check(LOCAL, { ...empty, dir: null, interpreter: UNKNOWN })).toEqual(empty);
  });

  test.each<[string, Values, string]>([
    [REMOTE, {}, "Missing required field 'connection'"],
    [LOCAL, { extra: 1 }, "Unrecognized field 'extra'"],
    [LOCAL, { create: true }, "must be a 'string'"],
  ])("%s rejects %j", async (type, args, reason) => {
    await expect(provider.check(type, args)).rejects.toThrow(reason);
  });
});

describe("diff", () => {
  test.each<[string, Values, Values, Values]>([
    [
      "map entries",
      { environment: { A: "1", B: "1" } },
      { environment: { A: "2", "C.D": "1" } },
      { "environment.A": UPDATE, "environment.B": DELETE, 'environment["C.D"]': ADD },
    ],
    ["a longer list", { triggers: [1] }, { triggers: [2, 3] }, { "triggers[0]": UPDATE, "triggers[1]": ADD }],
    ["a shorter list", { triggers: [1] }, { triggers: [] }, { "triggers[0]": DELETE }],
    ["added triggers", {}, { triggers: [] }, { triggers: ADD_REPLACE }],
    ["unknown triggers", { triggers: [1] }, { triggers: UNKNOWN }, { triggers: UPDATE_REPLACE }],
    ["secret triggers", { triggers: secret([1]) }, { triggers: secret([2]) }, { triggers: UPDATE_REPLACE }],
    ["an unknown secret trigger", { triggers: [1] }, { triggers: [secret(UNKNOWN)] }, { "triggers[0]": UPDATE }],
    ["an input that becomes secret", { stdin: "a" }, { stdin: secret("a") }, { stdin: UPDATE }],
    ["an input that becomes plain", { stdin: secret("a") }, { stdin: "a" }, { stdin: UPDATE }],
    ["no change for an equal secret", { stdin: secret("a") }, { stdin: secret("a") }, {}],
    ["no change for an unknown secret", { stdin: secret("a") }, { stdin: secret(UNKNOWN) }, {}],
  ])("reports %s", async (_, before, after, expected) => {
    expect(await detailedDiff(await provider.create(LOCAL, before), after)).toEqual(expected);
  });

  test("compares with the old inputs, but takes an ignored input from the state", async () => {
    const resource = await provider.create(LOCAL, { stdin: "a" });
    expect(await detailedDiff(resource, { stdin: "b" }, ["stdin"])).toEqual({});
    resource.state.stdin = "edited";
    expect(await detailedDiff(resource, { stdin: "a" })).toEqual({});
    expect(await detailedDiff(resource, { stdin: "a" }, ["stdin"])).toEqual({ stdin: UPDATE });
  });
});

describe("state", () => {
  test.each<[string, Values, string]>([
    ["a changed input makes stdout unknown", { stdin: "b" }, UNKNOWN],
    ["a removed input makes stdout unknown", {}, UNKNOWN],
    ["an added unknown input makes stdout unknown", { stdin: "a", dir: UNKNOWN }, UNKNOWN],
    ["an added known input keeps stdout", { stdin: "a", update: "false" }, "a"],
  ])("in a preview, %s", async (_, args, stdout) => {
    const resource = await provider.create(LOCAL, { create: "cat", stdin: "a" });
    const { state } = await provider.update(resource, { create: "cat", ...args }, { preview: true });
    expect(state).toMatchObject({ ...args, stdout });
  });

  test("a preview keeps the known entries of a map, unless an unknown entry is secret", async () => {
    const preview = async (B: unknown) =>
      (await provider.create(LOCAL, { environment: { A: "a", B } }, { preview: true })).state.environment;
    expect(await preview(UNKNOWN)).toEqual({ A: "a", B: UNKNOWN });
    expect(await preview(secret(UNKNOWN))).toEqual(UNKNOWN_SECRET);
  });

  test("an update takes an ignored input from the state, and returns plain output", async () => {
    const { inputs, state } = await provider.create(LOCAL, { create: "cat", stdin: secret("a") });
    const request = new rpc.UpdateRequest().setUrn(URN).setIgnorechangesList(["stdin"]);
    request.setOlds(struct({ ...state, stdout: secret("old") })).setNews(struct({ ...inputs, stdin: "b" }));
    const response = await raw().call<rpc.UpdateResponse>("update", request);
    expect(response.getProperties()?.toJavaScript()).toEqual({ ...inputs, stdout: "a", stderr: "" });
  });

  test("a refresh returns the stored resource", async () => {
    const { id, inputs, state } = await provider.create(LOCAL, { create: "echo $$", stdin: secret("a") });
    const request = new rpc.ReadRequest().setUrn(URN).setId(id).setInputs(struct(inputs)).setProperties(struct(state));
    const response = await raw().call<rpc.ReadResponse>("read", request);
    expect(response.getId()).toBe(id);
    expect(response.getInputs()?.toJavaScript()).toEqual(inputs);
    expect(response.getProperties()?.toJavaScript()).toEqual(state);
  });
});

describe("plugin", () => {
  test("reports its capabilities, and leaves the comparison of configurations to Pulumi", async () => {
    const response = await raw().call<rpc.ConfigureResponse>("configure", new rpc.ConfigureRequest());
    const flags = { acceptsecrets: true, acceptresources: true, acceptoutputs: true, supportspreview: true };
    expect(response.toObject()).toMatchObject(flags);
    await expect(raw().call("handshake", new rpc.ProviderHandshakeRequest())).rejects.toThrow("not implemented");
    await expect(raw().call("diffConfig", new rpc.DiffRequest())).rejects.toThrow("not implemented");
  });

  test("returns the configuration that stored states contain", async () => {
    const request = new rpc.CheckRequest().setNews(struct({ version: "1.2.1" }));
    const response = await raw().call<rpc.CheckResponse>("checkConfig", request);
    expect(response.getInputs()?.toJavaScript()).toEqual({ version: "1.2.1", "__pulumi-go-provider-version": "1.2.0" });
  });

  test("serves the schema that a YAML program needs", async () => {
    const tls = await Provider.start("tls");
    onTestFinished(() => tls.stop());
    const response = await raw(tls).call<rpc.GetSchemaResponse>("getSchema", new rpc.GetSchemaRequest());
    expect(JSON.parse(response.getSchema()).resources["tls:index/privateKey:PrivateKey"]).toMatchObject({
      requiredInputs: ["algorithm"],
      inputProperties: { rsaBits: { type: "integer" } },
      properties: { privateKeyOpenssh: { type: "string", secret: true } },
    });
  });

  test("accepts a message above gRPC's default limit of 4 MiB", async () => {
    const { state } = await provider.create(LOCAL, { create: "wc -c", stdin: "x".repeat(4_300_000) });
    expect(Number(state.stdout)).toBe(4_300_000);
  });

  test("cancellation kills a running command and blocks later commands", async () => {
    const running = provider.create(LOCAL, { create: "echo started; exec sleep 15" }).catch(String);
    await started();
    await raw().call("cancel", new Empty());
    expect(await running).toContain("signal: killed");
    await expect(provider.create(LOCAL, { create: "true" })).rejects.toThrow("context canceled");
  });

  test("timeouts also apply to updates and deletions", async () => {
    const args = { update: "exec sleep 15", delete: "exec sleep 15" };
    const resource = await provider.create(LOCAL, args);
    await expect(provider.update(resource, args, { timeout: 1 })).rejects.toThrow("signal: killed");
    const request = new rpc.DeleteRequest().setUrn(URN).setProperties(struct(resource.state)).setTimeout(1);
    await expect(raw().call("delete", request)).rejects.toThrow("signal: killed");
  });

  test("finishes a running command after SIGINT, and then exits", async () => {
    const running = provider.create(LOCAL, { create: "echo started; sleep 1; echo finished" });
    await started();
    const exit = once(raw().child, "exit");
    raw().child.kill("SIGINT");
    expect((await running).state.stdout).toBe("started\nfinished");
    expect(await exit).toEqual([0, null]);
  });
});
