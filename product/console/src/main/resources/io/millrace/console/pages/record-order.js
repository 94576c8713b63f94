// Orders the records that are copied or saved.

/**
 * Keeps the order of each partition, and merges the partitions by time. So the latest record of a key stays the latest,
 * also if the key has moved to an added partition, where its offset is lower.
 * @param {StoredRecord[]} records
 */
export function inOrderOfWriting(records) {
  /** The highest timestamp so far in each partition. @type {Map<number, number>} */
  const reached = new Map();
  return records.toSorted((a, b) => a.offset - b.offset).map(record => {
    const time = Math.max(record.timestamp, reached.get(record.partition) ?? -1);
    reached.set(record.partition, time);
    return { record, time };
  }).sort((a, b) => a.time - b.time).map(({ record }) => record);
}
