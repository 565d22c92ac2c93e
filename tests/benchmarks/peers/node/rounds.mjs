// Rounds of load, as tests/benchmarks/Swim.Load/Rounds.cs describes them.
import { createInterface } from "node:readline";

let last = 0;

async function run(runOne, inFlight, seconds) {
  const times = [];
  const begun = performance.now();
  const call = async () => {
    for (let start = performance.now(); start - begun < seconds * 1000; start = performance.now()) {
      await runOne(++last);
      times.push(performance.now() - start);
    }
  };
  await Promise.all(Array.from({ length: inFlight }, call));
  times.sort((one, other) => one - other);
  const at = (share) => times[Math.floor(times.length * share)];
  return { count: times.length, seconds: (performance.now() - begun) / 1000, p50Ms: at(0.5), p99Ms: at(0.99) };
}

export async function serve(address, runOne) {
  console.log(`ready ${address}`);
  for await (const line of createInterface({ input: process.stdin })) {
    const [work, inFlight, seconds] = line.split(" ");
    console.log(JSON.stringify(await run((number) => runOne(number, work), Number(inFlight), Number(seconds))));
  }
  process.exit(0);
}
