package io.millrace.remote.restore;

import io.millrace.metadata.remote.RestorePoints;
import java.util.Optional;

/**
 * The state of restore points, as one broker knows it.
 *
 * @param latest the same on all brokers
 * @param uploadedBytes the tails that this broker has uploaded since its start
 * @param failures attempts of this broker that gave no point, since its start
 * @param lastError why the last attempt gave no point, or an incomplete one. Only the broker that directs the points has it
 * @param unknownHistory describes the points in the store that the metadata does not know, or a second cluster with this id. Only that broker has it
 */
public record RestorePointStatus(
        Optional<RestorePoints.KeptPoint> latest,
        long uploadedBytes,
        long failures,
        Optional<String> lastError,
        Optional<String> unknownHistory) {}
