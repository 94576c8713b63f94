package io.millrace.metadata;

import io.millrace.metadata.clock.ClockStatus;
import io.millrace.metadata.clock.ClusterClock;
import io.millrace.system.BrokerClock;
import java.util.concurrent.CompletableFuture;

/**
 * Orders commands, makes them durable and applies them. A stand-alone broker writes them to a local file, a cluster uses a Raft group.
 * Thread-safe.
 */
public interface MetadataLog extends AutoCloseable {
    /** The image after the last command that this broker has applied. */
    ClusterImage image();

    /**
     * The time of day for all that expires, and for the stamps that it expires by. In a cluster it is one that a majority of the voters
     * agrees with.
     */
    default BrokerClock clock() {
        return BrokerClock.SYSTEM;
    }

    /** What is known against the clock of this machine. */
    default ClockStatus clockStatus() {
        return clock() instanceof ClusterClock watched ? watched.status() : ClockStatus.RIGHT;
    }

    /**
     * Completes with an image that includes every command acknowledged by any broker before this call. In a cluster, {@link #image} can
     * lag by some milliseconds. Use this before telling a client that something does not exist, which it may just have created on another
     * broker.
     */
    default CompletableFuture<ClusterImage> latest() {
        return CompletableFuture.completedFuture(image());
    }

    /**
     * Completes when the command is durable and applied on this broker, or refused. Fails with a KafkaStorageException if the log cannot
     * be written; after a restart the command may then be applied or not.
     */
    CompletableFuture<Applied> submit(MetadataCommand command);

    /**
     * Submits a command that the active controller has derived from its own state. If another controller has been elected in the meantime,
     * the command is refused with NOT_CONTROLLER.
     *
     * @param term the Raft term of the controller
     */
    default CompletableFuture<Applied> submit(MetadataCommand command, long term) {
        return submit(command);
    }

    /** Notifies the listener of the current image on the calling thread, and then of every change, in order, on the log's thread. */
    void subscribe(ImageListener listener);

    /** Completes with the cause when the log can no longer be written. */
    CompletableFuture<Throwable> failure();

    @Override
    void close();

    /**
     * The outcome of a command.
     *
     * @param image the image after the command
     * @param delta the parts that may differ from the image before the command
     */
    record Applied(ClusterImage image, CommandResult result, ImageDelta delta) {
        /** For a command that did not change the image. */
        public Applied(ClusterImage image, CommandResult result) {
            this(image, result, ImageDelta.EMPTY);
        }
    }

    /** Is notified of every image once, in order. Must return quickly and never block. */
    interface ImageListener {
        void changed(ClusterImage before, ClusterImage after, ImageDelta delta);
    }
}
