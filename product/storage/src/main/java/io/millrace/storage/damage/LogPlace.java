package io.millrace.storage.damage;

import org.apache.kafka.common.TopicIdPartition;

/** An offset of a log. */
record LogPlace(TopicIdPartition log, long offset) {}
