package io.millrace.coordinator;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** A minimal shard for tests: stores strings by key, at once or later with a timer, and fails on request. */
final class RegisterShard implements CoordinatorShard<RegisterShard.Command, RegisterShard.Put> {
    /** Prefix of keys whose changes set a deadline instead of a value. */
    private static final String DEADLINE = "@";

    private final UndoMap<String, String> values;
    private final UndoMap<String, Long> deadlines;

    RegisterShard(UndoLog undo) {
        values = new UndoMap<>(undo);
        deadlines = new UndoMap<>(undo);
    }

    record Put(String key, @Nullable String value) {}

    sealed interface Command {
        record Set(String key, String value, ReplyHandle<String> replyHandle) implements Command {}

        record SetMany(int count, String value, boolean atomic, ReplyHandle<String> replyHandle) implements Command {}

        record Get(String key, ReplyHandle<String> replyHandle) implements Command {}

        record SetLater(String key, long delayMs, ReplyHandle<String> replyHandle) implements Command {}

        record Due(String key) implements Command {}

        record Fail(ReplyHandle<String> replyHandle) implements Command {}

        record Loaded() implements Command {}
    }

    /** The reply for an error. */
    static String error(Errors error) {
        return error.name();
    }

    @Override
    public CoordinatorResult<Command, Put> decide(Command command, Timestamps now) {
        return switch (command) {
            case Command.Set set ->
                result(List.of(new Put(set.key(), set.value())), reply(set.replyHandle(), "set " + set.value()));
            case Command.SetMany many ->
                new CoordinatorResult<>(
                        IntStream.range(0, many.count())
                                .mapToObj(i -> new Put("k" + i, many.value()))
                                .toList(),
                        reply(many.replyHandle(), "set " + many.count()),
                        List.of(),
                        many.atomic());
            case Command.Get get -> result(List.of(), reply(get.replyHandle(), String.valueOf(values.get(get.key()))));
            case Command.SetLater later -> {
                long deadlineMs = now.steadyMs() + later.delayMs();
                yield new CoordinatorResult<>(
                        List.of(new Put(DEADLINE + later.key(), String.valueOf(deadlineMs))),
                        reply(later.replyHandle(), "later"),
                        List.of(new Timer<>(deadlineMs, new Command.Due(later.key()))),
                        true);
            }
            case Command.Due due -> due(due, now);
            case Command.Fail fail -> throw new IllegalStateException("failed on request");
            case Command.Loaded loaded -> result(List.of(), List.of());
        };
    }

    private CoordinatorResult<Command, Put> due(Command.Due due, Timestamps now) {
        Long deadlineMs = deadlines.get(due.key());
        if (deadlineMs == null) {
            return result(List.of(), List.of());
        }
        if (deadlineMs > now.steadyMs()) {
            return new CoordinatorResult<>(List.of(), List.of(), List.of(new Timer<>(deadlineMs, due)), true);
        }
        return result(List.of(new Put(due.key(), "fired"), new Put(DEADLINE + due.key(), null)), List.of());
    }

    private static CoordinatorResult<Command, Put> result(List<Put> changes, List<Reply<?>> replies) {
        return new CoordinatorResult<>(changes, replies, List.of(), true);
    }

    private static List<Reply<?>> reply(ReplyHandle<String> replyHandle, String reply) {
        return List.of(new Reply<>(replyHandle, reply));
    }

    @Override
    public void replay(Put change) {
        String value = change.value();
        if (!change.key().startsWith(DEADLINE)) {
            if (value == null) {
                values.remove(change.key());
            } else {
                values.put(change.key(), value);
            }
        } else if (value == null) {
            deadlines.remove(change.key().substring(1));
        } else {
            deadlines.put(change.key().substring(1), Long.parseLong(value));
        }
    }

    @Override
    public List<Timer<Command>> timers(Timestamps now) {
        List<Timer<Command>> timers = new ArrayList<>();
        deadlines
                .entries()
                .forEach(entry -> timers.add(new Timer<>(entry.getValue(), new Command.Due(entry.getKey()))));
        return timers;
    }

    /** Encodes values only, no deadlines. Keys starting with "?" are records of an unknown type, those with "!" malformed ones. */
    static final class Factory implements CoordinatorShardFactory<Command, Put> {
        @Override
        public String name() {
            return "register";
        }

        @Override
        public RegisterShard create(int shard, UndoLog undo) {
            return new RegisterShard(undo);
        }

        @Override
        public Command loadedCommand() {
            return new Command.Loaded();
        }

        @Override
        public Optional<KeyValue> encode(Put change) {
            return change.key().startsWith(DEADLINE)
                    ? Optional.empty()
                    : Optional.of(
                            new KeyValue(bytes(change.key()), change.value() == null ? null : bytes(change.value())));
        }

        @Override
        public Optional<Put> decode(ByteBuffer key, @Nullable ByteBuffer value) {
            String name = text(key);
            if (name.startsWith("!")) {
                throw new IllegalArgumentException("malformed record " + name);
            }
            return name.startsWith("?")
                    ? Optional.empty()
                    : Optional.of(new Put(name, value == null ? null : text(value)));
        }

        static ByteBuffer bytes(String text) {
            return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
        }

        private static String text(ByteBuffer bytes) {
            return StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
        }
    }
}
