// A Pulumi provider for the fake cloud, which runs in the test's process. It serves the packages `fake` and `aws`.
// Like a provider from Terraform, it compares the program with the last known outputs, and a refresh updates the inputs.

import { isDeepStrictEqual } from "node:util";
import * as grpc from "@grpc/grpc-js";
import { PluginInfo } from "@pulumi/pulumi/proto/plugin_pb";
import { ResourceProviderService } from "@pulumi/pulumi/proto/provider_grpc_pb";
import * as pb from "@pulumi/pulumi/proto/provider_pb";
import { Empty } from "google-protobuf/google/protobuf/empty_pb";
import { Struct } from "google-protobuf/google/protobuf/struct_pb";
import { devDependencies } from "../../../package.json";
import { pause } from "../process";
import { type Cloud, sizeKey, sizes } from "./cloud";

const read = (struct?: Struct) => struct?.toJavaScript() ?? {};
const write = (values) => Struct.fromJavaScript(values);
const isVm = (request) => /:(Vm|Instance)$/.test(request.getType());
const isImage = (request) => request.getType() === "fake:index:Image";
const replacing = ["image", "url", "ip", "ami", "subnetId", "instanceId", "targetId", "userData"];
const { DIFF_SOME, DIFF_NONE } = pb.DiffResponse.DiffChanges;
/** The value of an input that a preview does not know. */
const unknown = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";

/** The outputs that AWS adds to the inputs of a resource. */
function describe(request, inputs, address?: string) {
  if (!request.getType().startsWith("aws:")) return inputs;
  const name = request.getName();
  if (!isVm(request)) return { name, arn: `arn:${name}`, dnsName: "api.test", publicIp: "192.0.2.1", ...inputs };
  const availabilityZone = /eu-central-1[a-c]/.exec(`${inputs.subnetId}`)?.[0] ?? unknown;
  return { ...inputs, availabilityZone, privateIp: address ?? unknown, privateDns: "" };
}

function createMethods(cloud: Cloud) {
  const outputsOf = (request, vm) => write({ ...describe(request, vm.properties, vm.address), id: vm.id });
  return {
    attach: () => new Empty(),
    cancel: () => new Empty(),
    getPluginInfo: () => new PluginInfo().setVersion(devDependencies["@pulumi/aws"]),
    configure: () => new pb.ConfigureResponse().setSupportspreview(true),
    check: (request) => new pb.CheckResponse().setInputs(request.getNews()),

    diffConfig(request) {
      const isMoved = read(request.getOlds()).site !== read(request.getNews()).site;
      return new pb.DiffResponse().setChanges(isMoved ? DIFF_SOME : DIFF_NONE).setReplacesList(isMoved ? ["site"] : []);
    },

    invoke(request) {
      const { filters } = read(request.getArgs());
      const running = cloud.vms.filter(({ id, isRunning }) => isRunning && filters[0].values.includes(id));
      const found = /getAmi$/.test(request.getTok())
        ? { id: "ami-00000001", architecture: "x86_64" }
        : { ids: running.map(({ id }) => id) };
      return new pb.InvokeResponse().setReturn(write(found));
    },

    // It leaves `ignoreChanges` to Pulumi, so the deletion of an image also replaces the VMs that use the image.
    diff(request) {
      const [before, inputs, after] = [request.getOlds(), request.getOldInputs(), request.getNews()].map(read);
      const changed = Object.keys({ ...inputs, ...after }).filter((key) => !isDeepStrictEqual(before[key], after[key]));
      return new pb.DiffResponse()
        .setChanges(changed.length > 0 ? DIFF_SOME : DIFF_NONE)
        .setDiffsList(changed)
        .setReplacesList(changed.filter((key) => replacing.includes(key)))
        .setDeletebeforereplace(isImage(request) && after.hasFixedName === true);
    },

    create(request) {
      const inputs = read(request.getProperties());
      const response = new pb.CreateResponse().setProperties(write(describe(request, inputs)));
      if (request.getPreview()) return response;
      if (!isVm(request)) return response.setId(`${request.getName()}${inputs.url ?? ""}`);
      const vm = cloud.create(/^hostname: (.*)/m.exec(inputs.userData)[1], inputs, inputs.ip);
      return response.setId(vm.id).setProperties(outputsOf(request, vm));
    },

    read(request) {
      const response = new pb.ReadResponse().setId(request.getId());
      if (!isVm(request)) return response.setProperties(request.getProperties()).setInputs(request.getInputs());
      const vm = cloud.find(request.getId());
      return vm ? response.setProperties(outputsOf(request, vm)).setInputs(write(vm.properties)) : response.setId("");
    },

    async update(request) {
      const [before, properties] = [request.getOlds(), request.getNews()].map(read);
      if (request.getPreview() || !isVm(request))
        return new pb.UpdateResponse().setProperties(write({ ...before, ...properties }));
      const vm = cloud.find(request.getId());
      if (vm === undefined) throw new Error(`the VM ${request.getId()} does not exist`);
      const isKept = (key) =>
        /^(labels|tags|rootBlockDevice)$/.test(key) || isDeepStrictEqual(before[key], properties[key]);
      if (Object.keys({ ...vm.properties, ...properties }).every(isKept)) cloud.act("change", vm, { properties });
      else {
        cloud.act("stop", vm, { isRunning: false });
        // Other VMs must have the chance to stop at the same time.
        await pause(200);
        cloud.act("start", vm, { properties, isRunning: properties[sizeKey(properties)] !== sizes.unbootable });
      }
      return new pb.UpdateResponse().setProperties(outputsOf(request, vm));
    },

    delete(request) {
      const vm = isVm(request) && cloud.find(request.getId());
      if (vm) cloud.delete(vm);
      return new Empty();
    },
  };
}

/** Returns the server, and the environment with which Pulumi uses it. */
export async function startProvider(cloud: Cloud) {
  const server = new grpc.Server();
  const handlers = Object.entries(createMethods(cloud)).map(([name, method]) => [
    name,
    ({ request }, reply) => (async () => method(request))().then((response) => reply(null, response), reply),
  ]);
  server.addService(ResourceProviderService, Object.fromEntries(handlers));
  const port = await new Promise((resolve, reject) =>
    server.bindAsync("127.0.0.1:0", grpc.ServerCredentials.createInsecure(), (error, port) =>
      error ? reject(error) : resolve(port),
    ),
  );
  return { server, env: { PULUMI_DEBUG_PROVIDERS: `fake:${port},aws:${port}` } };
}
