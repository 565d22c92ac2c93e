// Checks the public types. eng/lint/run.sh compiles this file, and nothing runs it.
import { ChildWorkflow, handler, Swim } from 'swim-orchestrator';

const swim = new Swim();
const send = handler('mail:send', async ({ to }: { to: string }) => to.length);
const clean = handler('mail:clean', () => undefined);
const child = handler('mail:child', () => new ChildWorkflow<string>('tasks: []'));
swim.worker([send, clean, child]);

(await (await swim.enqueue(send, { to: 'ada' })).result()) satisfies number;
(await (await swim.enqueue(child)).result()) satisfies string;
(await (await swim.enqueueMany([{ handler: send, args: { to: 'ada' } }]))[0].result()) satisfies number;
await swim.enqueue(clean);

// @ts-expect-error The arguments are required.
await swim.enqueue(send);
// @ts-expect-error An argument has the wrong type.
await swim.enqueue(send, { to: 7 });
// @ts-expect-error An argument has the wrong type.
await swim.enqueueMany([{ handler: send, args: { to: 7 } }]);
// @ts-expect-error The option is misspelled.
await swim.enqueue(send, { to: 'ada' }, { dealy: '5m' });
// @ts-expect-error The result is a number.
(await (await swim.enqueue(send, { to: 'ada' })).result()) satisfies string;
