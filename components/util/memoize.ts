/** Caches the results of a pure function by object identity. A stack may repeat a call for hundreds of machines. */
export function memoize<Key extends object, Value>(compute: (key: Key) => Value): (key: Key) => Value {
  const cache = new WeakMap<Key, { value: Value }>();
  return (key) => {
    const found = cache.get(key) ?? { value: compute(key) };
    cache.set(key, found);
    return found.value;
  };
}
