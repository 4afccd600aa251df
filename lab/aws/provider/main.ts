// A Pulumi provider that forwards each call to terraform-provider-aws, from which Pulumi's own AWS provider is built.

import * as grpc from "@grpc/grpc-js";
import { PluginInfo } from "@pulumi/pulumi/proto/plugin_pb";
import { ResourceProviderService } from "@pulumi/pulumi/proto/provider_grpc_pb";
import * as pb from "@pulumi/pulumi/proto/provider_pb";
import { Empty } from "google-protobuf/google/protobuf/empty_pb";
import { type JavaScriptValue, Struct } from "google-protobuf/google/protobuf/struct_pb";
import { devDependencies } from "../../../package.json";
import { Resource } from "./resource";
import { decode, type Encoded, encode, findType, readSchema, toPulumi, toTerraform, type Values } from "./schema";
import { type Call, startTerraformProvider } from "./terraform";

let call: Call;

const fromStruct = (struct?: Struct): Values => struct?.toJavaScript() ?? {};
const toStruct = (values: Values): Struct => Struct.fromJavaScript(values as Record<string, JavaScriptValue>);
const open = (request: { getType(): string }, outputs?: Struct): Resource =>
  new Resource(call, request.getType(), fromStruct(outputs));

const methods = {
  getPluginInfo: async (): Promise<PluginInfo> => new PluginInfo().setVersion(devDependencies["@pulumi/aws"]),
  cancel: async (): Promise<Empty> => new Empty(),

  async configure(request: pb.ConfigureRequest): Promise<pb.ConfigureResponse> {
    if (!process.env.AWS_ENDPOINT_URL?.startsWith("http://127.0.0.1:"))
      throw new Error("the lab's AWS provider works only with the emulator; start Pulumi with lab/pulumi");
    call = await startTerraformProvider();
    const settings = { region: fromStruct(request.getArgs()).region, skipMetadataApiCheck: true, maxRetries: 2 };
    await call("Configure", { config: encode(toTerraform(readSchema("provider", "aws"), settings)) });
    return new pb.ConfigureResponse().setSupportspreview(true);
  },

  async invoke(request: pb.InvokeRequest): Promise<pb.InvokeResponse> {
    const typeName = findType("data", request.getTok());
    const block = readSchema("data", typeName);
    const config = encode(toTerraform(block, fromStruct(request.getArgs())));
    const { state } = await call<{ state: Encoded }>("ReadDataSource", { typeName, config });
    return new pb.InvokeResponse().setReturn(toStruct(toPulumi(block, decode(state))));
  },

  async check(request: pb.CheckRequest): Promise<pb.CheckResponse> {
    const [resource, inputs] = [open(request), fromStruct(request.getNews())];
    // Pulumi's auto-naming.
    const suffix = Buffer.from(request.getRandomseed_asU8()).toString("hex").slice(0, 7);
    if (/^aws_iam_(role|role_policy|instance_profile)$/.test(resource.typeName))
      inputs.name ??= fromStruct(request.getOlds()).name ?? `${request.getName()}-${suffix}`;
    await resource.validate(inputs);
    return new pb.CheckResponse().setInputs(toStruct(inputs));
  },

  async diff(request: pb.DiffRequest): Promise<pb.DiffResponse> {
    const { changed, replacing } = await open(request, request.getOlds()).diff(fromStruct(request.getNews()));
    const { DIFF_SOME, DIFF_NONE } = pb.DiffResponse.DiffChanges;
    const changes = changed.length > 0 ? DIFF_SOME : DIFF_NONE;
    return new pb.DiffResponse().setChanges(changes).setDiffsList(changed).setReplacesList(replacing);
  },

  async create(request: pb.CreateRequest): Promise<pb.CreateResponse> {
    const outputs = await open(request).apply(fromStruct(request.getProperties()), request.getPreview());
    return new pb.CreateResponse().setId(request.getPreview() ? "" : `${outputs.id}`).setProperties(toStruct(outputs));
  },

  async update(request: pb.UpdateRequest): Promise<pb.UpdateResponse> {
    const outputs = await open(request, request.getOlds()).apply(fromStruct(request.getNews()), request.getPreview());
    return new pb.UpdateResponse().setProperties(toStruct(outputs));
  },

  async read(request: pb.ReadRequest): Promise<pb.ReadResponse> {
    const outputs = await open(request, request.getProperties()).read();
    if (outputs === undefined) return new pb.ReadResponse();
    // Pulumi's provider also refreshes the inputs. This adapter does that only for plain values.
    const refreshed = Object.entries(fromStruct(request.getInputs())).map(([key, value]) => [
      key,
      typeof value !== "object" && typeof outputs[key] === typeof value ? outputs[key] : value,
    ]);
    const inputs = toStruct(Object.fromEntries(refreshed));
    return new pb.ReadResponse().setId(request.getId()).setProperties(toStruct(outputs)).setInputs(inputs);
  },

  async delete(request: pb.DeleteRequest): Promise<Empty> {
    await open(request, request.getProperties()).delete();
    return new Empty();
  },
};

function toHandler(method: (request: never) => Promise<unknown>): grpc.handleUnaryCall<never, unknown> {
  return ({ request }, reply) => void method(request).then((response) => reply(null, response), reply);
}

const server = new grpc.Server();
const handlers = Object.entries(methods).map(([name, method]) => [name, toHandler(method)]);
server.addService(ResourceProviderService, Object.fromEntries(handlers));
server.bindAsync("127.0.0.1:0", grpc.ServerCredentials.createInsecure(), (error, port) => {
  if (error) throw error;
  process.stdout.write(`${port}\n`);
});
