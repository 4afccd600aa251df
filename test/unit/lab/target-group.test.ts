import { once } from "node:events";
import http from "node:http";
import net from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { TargetGroup } from "../../../lab/aws/cloud/target-group";
import { poll } from "../../support/process";

async function listen(server) {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return server.address().port;
}

test("the lab's NLB uses the healthy targets, fails open, and forgets deregistered targets", async () => {
  const status = { a: 200, b: 200 };
  const serve = (name) => listen(http.createServer((_, response) => response.writeHead(status[name], { name }).end()));
  const targets = { a: await serve("a"), b: await serve("b") };
  const check = { protocol: "HTTP", path: "/", codes: "200", interval: 0.05, timeout: 5, healthy: 2, unhealthy: 2 };
  const group = new TargetGroup("127.0.0.1", () => ({ registrationDelay: 0, propagationDelay: 0 }));
  const register = (targets) => group.update({ targets, check, attributes: {} }, { a: "127.0.0.1", b: "127.0.0.1" });
  onTestFinished(() => group.close());
  const port = await listen(net.createServer((socket) => group.forward(socket)));
  const ask = () =>
    once(http.get({ host: "127.0.0.1", port, agent: false }), "response").then(
      ([response]) => response.resume().headers.name,
    );
  const reaches = (...names) =>
    poll(`only ${names} to answer`, 30, async () =>
      expect(new Set(await Promise.all(Array.from({ length: 30 }, ask)))).toEqual(new Set(names)),
    );
  register(targets);
  await reaches("a", "b");
  status.a = 500;
  await reaches("b");
  status.b = 500;
  await reaches("a", "b");
  register({ a: targets.a });
  await reaches("a");
});
