// A heap and a map, for lic's own packages. They may change in any version.
export { type HeapItem, IndexedHeap } from '../collections/indexed-heap.ts';
export { SmallMap } from '../collections/small-map.ts';
