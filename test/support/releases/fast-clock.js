// Preloaded into `kubeadm-ha`, so that a drill or a wait for a machine takes no time. Each pause lasts 0.2 s, and
// advances the clock by SKIPPED_SECONDS more.

const timers = require("node:timers/promises");

const [pause, now, timeout] = [timers.setTimeout, Date.now, AbortSignal.timeout];
let skipped = 0;

Date.now = () => now() + skipped;
timers.setTimeout = () => {
  skipped += 1000 * process.env.SKIPPED_SECONDS;
  return pause(200);
};
// On a busy machine, the fake API server can miss the time limit of a request.
AbortSignal.timeout = (milliseconds) => timeout(20 * milliseconds);
