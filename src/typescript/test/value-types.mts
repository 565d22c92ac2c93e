// Checks that the types of arguments and results describe what arrives. eng/lint/run.sh compiles this file, and nothing runs it.
import { handler, Swim, type ExactDecimal, type HandlerFunction, type JsonNumber } from 'swim-orchestrator';

type Json = string | number | boolean | null | Json[] | { [key: string]: Json };
type Nested = number | bigint | Nested[];
interface Tree { id: number | bigint; children: readonly Tree[]; parent?: Tree; extra: Record<string, unknown> }
interface Dated { at: Date; next?: Dated[] }
enum Color { Red = 'Red' }
class Row { id = 1; }
class Account { id = 1; close() {} }
class Hidden { private id = 1; }

const swim = new Swim();

handler('a:b', ({ untyped }, job) => `${untyped} ${job.id}`);
handler('a:b', { attempts: 1 }, async (args: Tree, job) => args.children.length + job.attempt);
handler('a:b', (args: { json: Json; nested: Nested; color: Color; row: Row; pair: [string, Tree?]; price: JsonNumber }) => args);
handler('a:b', (args: { id: string & { brand: 'id' }; anything: unknown; bag: object } | Tree[] | null) => args);
handler('a:b', ({ limit }: { limit?: number } = {}) => limit);
handler('a:b', (_: void, job) => job.id);
handler('a:b', (_: unknown, job) => job.id);
export const define = <Args, Result>(run: HandlerFunction<Args, Result>) => handler('a:b', run);
define((args: Tree) => args.id);

// @ts-expect-error A Date arrives as a string.
handler('a:b', (args: { expires: Date }) => args);
// @ts-expect-error A Date arrives as a string.
handler('a:b', { attempts: 1 }, (args: { all: Dated[] }, job) => job.id);
// @ts-expect-error A Date arrives as a string.
define((args: Date) => args);
// @ts-expect-error A URL arrives as a string.
handler('a:b', (args: { link?: URL }) => args);
// @ts-expect-error Bytes arrive as a string.
handler('a:b', (args: { pair: [string, Buffer] }) => args);
// @ts-expect-error A Map is rejected.
handler('a:b', (args: { users: Map<string, string> }) => args);
// @ts-expect-error A function is rejected.
handler('a:b', (args: { done?: () => void }) => args);
// @ts-expect-error A small bigint arrives as a number.
handler('a:b', (args: { amount: bigint }) => args);
// @ts-expect-error A short decimal arrives as a number.
handler('a:b', (args: { price: ExactDecimal }) => args);
// @ts-expect-error Methods don't arrive.
handler('a:b', (args: Account) => args);
// @ts-expect-error An instance arrives as a plain object.
handler('a:b', (args: { hidden: Hidden }) => args);
// @ts-expect-error Omitted arguments arrive as an empty object.
handler('a:b', (limit?: number) => limit);
// @ts-expect-error A schedule has the same arguments as a job.
await swim.schedules.set('name', '@daily', handler('a:b', (args: { at: string }) => args), { at: new Date() });
// @ts-expect-error The arguments are required.
await swim.enqueueMany([{ handler: handler('a:b', (args: Tree) => args) }]);

const resultOf = async <Result,>(value: Result) => (await swim.enqueue(handler('a:b', () => value))).result();
type Same<A, B> = [A, B] extends [B, A] ? true : false;
declare function same<Expected>(): <Actual>(actual: Actual) => Same<Actual, Expected>;
declare const dated: Dated, tree: Tree, json: Json, maybe: string | undefined;

same<{ at: string; bytes: string; id: number | bigint }>()(await resultOf({ at: new Date(), bytes: Buffer.of(), id: 1n })) satisfies true;
same<string | undefined>()((await resultOf(dated)).next?.[0].at) satisfies true;
same<string | null>()(await resultOf(maybe)) satisfies true;
same<string>()(await swim.result<Date>('id')) satisfies true;
same<string | undefined>()(await (await swim.find<Date>('key'))?.result()) satisfies true;
same<string>()(await (await swim.schedules.trigger<Date>('name')).result()) satisfies true;
// @ts-expect-error A checkpoint has no type until the handler checks it.
handler('a:b', (_: void, job): Date => job.checkpoint);
(await resultOf(tree)) satisfies Tree;
(await swim.result<Json>('id')) satisfies typeof json;
(await resultOf(await swim.enqueue('a:b'))).id satisfies string;
// @ts-expect-error A Map is rejected.
(await resultOf(new Map<string, string>())).get('a');
