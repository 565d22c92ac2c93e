import { isIPv6 } from 'node:net';

/** The gRPC address of a node. */
export interface Address {
  readonly host: string;
  readonly port: number;

  /** The address as HOST:PORT. */
  readonly text: string;
}

const DEFAULT_PORT = 7400;
const FORMAT = /^(?:http:\/\/)?(?:\[(?<v6>[^\]]+)\]|(?<name>[\p{L}\p{N}_.-]+))(?::(?<port>\d{1,5}))?\/*$/iu;

/** Parses a list of addresses, separated by commas or spaces. `source` names where the list comes from. */
export function parseAddresses(list: string, source: string): Address[] {
  const items = list.split(/[\s,]+/).filter((item) => item !== '');
  if (items.length === 0) throw new TypeError(`${source} has no address. Specify at least one node, as HOST or HOST:PORT.`);
  return items.map((item) => parseAddress(item, source));
}

function parseAddress(item: string, source: string): Address {
  if (item.includes('swimu_')) throw new TypeError(`${source} contains a token instead of an address. Put the token in SWIM_TOKEN.`);
  if (/^["']/.test(item)) throw new TypeError(`${source} has a quotation mark before an address. Remove the quotes.`);
  const { v6, name, port: digits } = FORMAT.exec(item)?.groups ?? {};
  const host = v6 !== undefined && isIPv6(v6) ? v6 : name;
  const port = Number(digits ?? DEFAULT_PORT);
  if (host === undefined || port < 1 || port > 65_535) {
    const advice = /^https:/i.test(item) ? ' A token turns on TLS.' : '';
    throw new TypeError(`${source} has '${item}', which is not an address. Write HOST or HOST:PORT, with commas between several.${advice}`);
  }
  return { host, port, text: `${v6 === undefined ? host : `[${host}]`}:${port}` };
}
