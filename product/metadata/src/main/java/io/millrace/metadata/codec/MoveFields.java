package io.millrace.metadata.codec;

import io.millrace.metadata.MetadataCommand.MoveReplicas;
import io.millrace.metadata.MetadataCommand.PartitionMove;
import io.millrace.metadata.MetadataCommand.SetMaintenance;
import io.millrace.metadata.legacy.ImageFormatV5;
import io.millrace.metadata.legacy.ImageFormatV7;
import io.millrace.metadata.move.MoveImage;
import io.millrace.metadata.move.MoveImage.AutomaticMove;
import io.millrace.metadata.move.MoveImage.MoveBatch;
import io.millrace.metadata.move.MoveKind;
import io.millrace.metadata.move.MovePlan;
import io.millrace.metadata.move.MovePlan.Step;
import io.millrace.metadata.move.MoveRequest;
import io.millrace.metadata.move.MoveRequest.Progress;
import io.millrace.metadata.move.MoveRequest.State;
import io.millrace.metadata.move.Outage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;

/** Writes and reads automatic moves, outages and maintenance, as {@link ImageFormatV5}, {@link ImageFormatV7} and {@link CommandFormatV1} define them. */
final class MoveFields {
    // A constant is stored as its index in these lists, so new ones go last.
    private static final List<MoveKind> KINDS =
            List.of(MoveKind.REPAIR, MoveKind.GROWTH, MoveKind.BALANCE, MoveKind.REQUESTED);
    private static final List<Outage.Cause> CAUSES = List.of(Outage.Cause.ABSENT_BROKER, Outage.Cause.FAILED_DISK);
    private static final List<Outage.State> STATES = List.of(
            Outage.State.DELAY,
            Outage.State.MAINTENANCE,
            Outage.State.TOO_MANY_ABSENT,
            Outage.State.COPYING,
            Outage.State.NO_BROKER,
            Outage.State.NO_SPACE,
            Outage.State.NO_LEADER,
            Outage.State.USER_REASSIGNMENT,
            Outage.State.NO_LOAD_REPORTS);

    private MoveFields() {}

    static void write(MetadataWriter out, MoveReplicas command) {
        out.int8(KINDS.indexOf(command.kind()))
                .string(command.reason())
                .list(
                        command.moves(),
                        move -> out.uuid(move.topicId())
                                .int32(move.partition())
                                .int32(move.partitionEpoch())
                                .ints(move.replicas()));
    }

    static MoveReplicas moveReplicas(MetadataReader in) {
        return new MoveReplicas(
                constant(in, KINDS),
                in.string(),
                in.list(
                        CommandFormatV1.MIN_PARTITION_MOVE_BYTES,
                        () -> new PartitionMove(in.uuid(), in.int32(), in.int32(), in.ints())));
    }

    static void write(MetadataWriter out, SetMaintenance command) {
        out.int32(command.brokerId()).bool(command.inMaintenance()).int64(command.timeMs());
    }

    static SetMaintenance setMaintenance(MetadataReader in) {
        return new SetMaintenance(in.int32(), in.bool(), in.int64());
    }

    static void writeOutages(MetadataWriter out, List<Outage> outages) {
        out.list(
                outages,
                outage -> out.int32(outage.brokerId())
                        .int8(CAUSES.indexOf(outage.cause()))
                        .int64(outage.elapsedMs())
                        .int8(STATES.indexOf(outage.state())));
    }

    static List<Outage> outages(MetadataReader in) {
        return in.list(
                ImageFormatV5.OUTAGE_BYTES,
                () -> new Outage(in.int32(), constant(in, CAUSES), in.int64(), constant(in, STATES)));
    }

    static void write(MetadataWriter out, MoveImage image) {
        out.bool(image.onByDefault());
        out.map(image.inProgress(), (id, moves) -> writeMoves(out.uuid(id), moves));
        out.list(
                image.latestBatch().stream().toList(),
                batch -> out.int64(batch.version())
                        .int8(KINDS.indexOf(batch.kind()))
                        .string(batch.reason())
                        .int32(batch.partitions()));
        writeOutages(out, image.outages());
        out.map(image.maintenance(), (id, sinceMs) -> out.int32(id).int64(sinceMs));
        out.ints(image.withFailedDisk().stream().sorted().toList());
    }

    private static void writeMoves(MetadataWriter out, Map<Integer, AutomaticMove> moves) {
        out.map(
                moves,
                (partition, move) ->
                        out.int32(partition).int8(KINDS.indexOf(move.kind())).ints(move.original()));
    }

    static MoveImage image(MetadataReader in) {
        boolean onByDefault = in.bool();
        PMap<Uuid, PMap<Integer, AutomaticMove>> moves =
                in.map(ImageFormatV5.MIN_TOPIC_MOVES_BYTES, in::uuid, () -> moves(in));
        List<MoveBatch> batches = in.list(
                ImageFormatV5.MIN_BATCH_BYTES,
                () -> new MoveBatch(in.int64(), constant(in, KINDS), in.string(), in.int32()));
        List<Outage> outages = outages(in);
        PMap<Integer, Long> maintenance = in.map(ImageFormatV5.MAINTENANCE_BYTES, in::int32, in::int64);
        return new MoveImage(
                onByDefault,
                moves,
                batches.stream().findFirst(),
                outages,
                maintenance,
                HashTreePSet.from(in.ints()),
                HashTreePMap.empty());
    }

    private static PMap<Integer, AutomaticMove> moves(MetadataReader in) {
        return in.map(ImageFormatV5.MIN_MOVE_BYTES, in::int32, () -> new AutomaticMove(constant(in, KINDS), in.ints()));
    }

    static MetadataWriter write(MetadataWriter out, MovePlan plan) {
        return out.int32(plan.broker())
                .int32(plan.atOnce())
                .int64(plan.bytesPerSecond())
                .list(
                        plan.steps(),
                        step -> out.string(step.topic())
                                .int32(step.partition())
                                .ints(step.from())
                                .ints(step.to())
                                .int64(step.bytes()));
    }

    static MovePlan plan(MetadataReader in) {
        Supplier<Step> step = () -> new Step(in.string(), in.int32(), in.ints(), in.ints(), in.int64());
        return new MovePlan(in.int32(), in.int32(), in.int64(), in.list(ImageFormatV7.MIN_STEP_BYTES, step));
    }

    static void writeRequests(MetadataWriter out, Map<Integer, MoveRequest> requests) {
        out.list(new TreeMap<>(requests).values(), request -> {
            write(out.int64(request.id()), request.plan()).int32(request.started());
            out.list(
                    request.result().stream().toList(),
                    result -> out.bool(result.state() == State.CANCELLED)
                            .int32(result.total())
                            .int32(result.done())
                            .int64(result.bytes()));
        });
    }

    static PMap<Integer, MoveRequest> requests(MetadataReader in) {
        Supplier<Progress> result =
                () -> new Progress(in.bool() ? State.CANCELLED : State.ENDED, in.int32(), in.int32(), in.int64());
        Supplier<MoveRequest> request = () -> new MoveRequest(
                in.int64(),
                plan(in),
                in.int32(),
                in.list(ImageFormatV7.RESULT_BYTES, result).stream().findFirst());
        PMap<Integer, MoveRequest> byBroker = HashTreePMap.empty();
        for (MoveRequest each : in.list(ImageFormatV7.MIN_REQUEST_BYTES, request)) {
            byBroker = byBroker.plus(each.plan().broker(), each);
        }
        return byBroker;
    }

    private static <E extends Enum<E>> E constant(MetadataReader in, List<E> constants) {
        int number = in.int8();
        if (number < 0 || number >= constants.size()) {
            throw MetadataFormatException.newer("Value " + number + " of "
                    + constants.getFirst().getDeclaringClass().getSimpleName());
        }
        return constants.get(number);
    }
}
