// Runs scenarios in the WebAssembly build of the simulator: node run.mjs MODULE < SCENARIOS > RESULTS
// Each line in is a scenario's text as a JSON string; each line out is its result.
import { readFileSync, writeSync } from "node:fs";

const { instance } = await WebAssembly.instantiate(readFileSync(process.argv[2]), { page: { progress() {} } });
const { memory, reserve, simulate, result } = instance.exports;

for (const line of readFileSync(0, "utf8").split("\n").filter(Boolean)) {
  const text = new TextEncoder().encode(JSON.parse(line));
  // Memory that grows gets a new buffer, so the calls come first.
  const address = reserve(text.length);
  new Uint8Array(memory.buffer, address, text.length).set(text);
  const length = simulate();
  const answer = Buffer.from(memory.buffer, result(), length);
  for (let from = 0; from < length; ) from += writeSync(1, answer, from);
  writeSync(1, "\n");
}
