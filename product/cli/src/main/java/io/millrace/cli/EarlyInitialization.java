package io.millrace.cli;

import io.netty.channel.ChannelInitializer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.LoggerFactory;

/** Initialises slow classes of libraries on a second core, while the starting broker reads its configuration (decision 0005). */
final class EarlyInitialization {
    private EarlyInitialization() {}

    /** Called after the log level is set. */
    static void start() {
        // On this thread: SLF4J holds messages back while another one sets it up.
        var _ = LoggerFactory.getILoggerFactory();
        // Type and its subclasses initialise each other, so two threads could deadlock in them.
        var _ = Type.BOOLEAN;
        Thread.ofPlatform().daemon().name("early-initialization").start(EarlyInitialization::run);
    }

    /** In the order in which the broker needs them. */
    private static void run() {
        var _ = ApiKeys.values();
        var _ = Uuid.randomUuid();
        var _ = Errors.values();
        var _ = ChannelInitializer.class.getAnnotations();
        var _ = Utils.NL;
    }
}
