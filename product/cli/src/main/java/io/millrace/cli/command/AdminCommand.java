package io.millrace.cli.command;

import io.millrace.metadata.config.KeysWithoutEffect;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** A command that sends requests to the cluster through Kafka's admin client. */
public abstract class AdminCommand extends ResultCommand {
    @Mixin
    protected ClientOptions client = new ClientOptions();

    /** Runs the command. Exceptions become error messages, see {@link CommandErrors}. */
    protected abstract void run(Admin admin);

    @Override
    public final Integer call() {
        try (Admin admin = client.admin()) {
            run(admin);
        }
        return ExitCode.DONE;
    }

    /** Warns of topic configurations that Millrace accepts and ignores. The warning goes to stderr, where it does not disturb JSON. */
    protected final void warnOfKeysWithoutEffect(Set<String> configKeys) {
        KeysWithoutEffect.warning(KeysWithoutEffect.among(ConfigResource.Type.TOPIC, configKeys))
                .ifPresent(warning -> err().println("millrace: " + warning));
    }

    /**
     * Waits for a response and throws its failure without the {@link ExecutionException} around it.
     *
     * @param future null, as the client's maps return it, for a key that was not requested
     */
    public static <T> T await(@Nullable KafkaFuture<T> future) {
        try {
            return Objects.requireNonNull(future, "not requested").get();
        } catch (ExecutionException e) {
            if (CommandErrors.unwrapped(e) instanceof RuntimeException cause) {
                throw cause;
            }
            throw new KafkaException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new KafkaException("interrupted while waiting for the broker", e);
        }
    }

    /** Like {@link #await(KafkaFuture)}, but throws {@code replacement} for a failure of type {@code notFound}. */
    public static <T> T await(
            @Nullable KafkaFuture<T> future, Class<? extends Exception> notFound, CliException replacement) {
        try {
            return await(future);
        } catch (RuntimeException e) {
            if (notFound.isInstance(e)) {
                replacement.initCause(e);
                throw replacement;
            }
            throw e;
        }
    }
}
