package io.millrace.standby.machine;

import java.util.List;
import java.util.Map;

/**
 * The ends of partitions and the offsets of groups at a moment when no transaction was committing.
 *
 * @param ends by topic and partition
 */
public record ClusterCut(Map<String, List<Long>> ends, List<GroupProgress> groups) {}
