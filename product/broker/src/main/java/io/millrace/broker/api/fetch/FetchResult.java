package io.millrace.broker.api.fetch;

import org.apache.kafka.common.message.FetchResponseData.PartitionData;

/**
 * What a fetch has read from one partition.
 *
 * @param isIdle whether the fetcher has nothing to read, and nothing to report, until the partition changes
 */
record FetchResult(FetchedPartition requested, PartitionData data, boolean isIdle) {}
