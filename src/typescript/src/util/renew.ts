const INTERVAL = 1_024n;

/**
 * Returns the map, or at intervals a copy to use instead. Once a map is in V8's old generation, so are all its later hash tables. A table
 * that has been replaced then keeps its entries alive until a full collection, which makes a map of short-lived objects expensive.
 *
 * @param count A number that increases with each entry.
 */
export function renew<Key, Value>(map: Map<Key, Value>, count: bigint): Map<Key, Value> {
  return count % INTERVAL === 0n ? new Map(map) : map;
}
