// Creates a gRPC client from the server's own description of a service (gRPC server reflection).

import { once } from "node:events";
import * as grpc from "@grpc/grpc-js";
import { loadFileDescriptorSetFromBuffer } from "@grpc/proto-loader";
import { BinaryReader, BinaryWriter } from "google-protobuf";
import { type DescriptorProto, FileDescriptorSet } from "google-protobuf/google/protobuf/descriptor_pb";

const method = "/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo";
/** The number of the field that names a symbol in the request, and of the field that has its files in the response. */
const symbolField = 4;

/** In the client's messages, field names are in camel case, and a map is a list of `{ key, value }`. */
export async function createClient(
  address: string,
  service: string,
): Promise<InstanceType<grpc.ServiceClientConstructor>> {
  const credentials = grpc.credentials.createInsecure();
  const files = await readFiles(new grpc.Client(address, credentials), service);
  for (const file of files.getFileList()) file.getMessageTypeList().forEach(useJsonNames);
  const options = { longs: Number, enums: String, defaults: true };
  const definitions = loadFileDescriptorSetFromBuffer(Buffer.from(files.serializeBinary()), options);
  const Client = grpc.makeClientConstructor(definitions[service] as grpc.ServiceDefinition, service);
  return new Client(address, credentials, { "grpc.max_receive_message_length": -1 });
}

async function readFiles(client: grpc.Client, symbol: string): Promise<FileDescriptorSet> {
  const request = new BinaryWriter();
  request.writeString(symbolField, symbol);
  const unchanged = (bytes: Buffer): Buffer => bytes;
  const stream = client.makeBidiStreamRequest(method, unchanged, unchanged, { deadline: Date.now() + 120_000 });
  stream.end(Buffer.from(request.getResultBuffer()));
  const [response] = await once(stream, "data");
  for (const reader = new BinaryReader(response); reader.nextField(); reader.skipField())
    if (reader.getFieldNumber() === symbolField) return FileDescriptorSet.deserializeBinary(reader.readBytes());
  throw new Error(`the server does not describe ${symbol}`);
}

function useJsonNames(message: DescriptorProto): void {
  for (const field of message.getFieldList()) field.setName(`${field.getJsonName()}`);
  message.getNestedTypeList().forEach(useJsonNames);
}
