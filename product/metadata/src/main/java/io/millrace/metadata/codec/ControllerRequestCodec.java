package io.millrace.metadata.codec;

import io.millrace.metadata.clock.MajorityTime;
import io.millrace.metadata.controller.BrokerLiveness.Heartbeat;
import io.millrace.metadata.controller.BrokerLiveness.HeartbeatResponse;
import io.millrace.metadata.controller.ControllerTasks;
import io.millrace.metadata.controller.QuorumState;
import io.millrace.metadata.load.LoadReport;
import io.millrace.metadata.slow.WorkReport;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Encodes and decodes the requests of brokers to the active controller, and their responses, in the notation of {@link CommandFormatV1}.
 *
 * <pre>
 * request         = type int8, body
 *
 * 1 heartbeat     = brokerId int32, brokerEpoch int64, version int64, wantFence int8, wantShutdown int8, failed [uuid],
 *                   latencyNanos int64
 *   response      = error int32, caughtUp int8, fenced int8, mayStop int8
 * 2 may register  = brokerId int32, incarnation uuid
 *   response      = error int32
 * 3 quorum        = no fields
 *   response      = leaderId int32, term int64, committed int64,
 *                   members [brokerId int32, directory uuid, votes int8, end int64, silentMs int64]
 * 4 load report   = report, as in {@link LoadReportFields}
 *   response      = error int32
 * 5 clock         = brokerId int32, timeMs int64, isConfirmed int8
 *   response      = hasMajority int8, timeMs int64, isAgreed int8
 * 6 work report   = brokerId int32, isWarmingUp int8, diskBytesPerSecond int64, networkBytesPerSecond int64,
 *                   waits [brokerId int32, ms int64], rare [brokerId int32]
 *   response      = the version of the controller's image int64 if the broker is demoted in it, otherwise -1
 * </pre>
 */
public final class ControllerRequestCodec {
    private static final int HEARTBEAT = 1;
    private static final int MAY_REGISTER = 2;
    private static final int QUORUM = 3;
    private static final int LOAD_REPORT = 4;
    private static final int CLOCK = 5;
    private static final int WORK_REPORT = 6;
    private static final int MEMBER_BYTES = 4 + 16 + 1 + 8 + 8;

    private ControllerRequestCodec() {}

    public static byte[] heartbeat(Heartbeat heartbeat) {
        MetadataWriter out = new MetadataWriter();
        return out.int8(HEARTBEAT)
                .int32(heartbeat.brokerId())
                .int64(heartbeat.brokerEpoch())
                .int64(heartbeat.version())
                .bool(heartbeat.wantFence())
                .bool(heartbeat.wantShutdown())
                .list(heartbeat.failedDirectories(), out::uuid)
                .int64(heartbeat.latencyNanos())
                .toBytes();
    }

    /** The response contains no commands, because the controller has submitted them. */
    public static HeartbeatResponse heartbeatResponse(byte[] bytes) {
        MetadataReader in = new MetadataReader(ByteBuffer.wrap(bytes));
        Errors error = Errors.forCode((short) in.int32());
        boolean caughtUp = in.bool();
        boolean fenced = in.bool();
        return new HeartbeatResponse(error, caughtUp, fenced, in.bool(), List.of());
    }

    public static byte[] mayRegister(int brokerId, Uuid incarnation) {
        return new MetadataWriter()
                .int8(MAY_REGISTER)
                .int32(brokerId)
                .uuid(incarnation)
                .toBytes();
    }

    public static Errors mayRegisterResponse(byte[] bytes) {
        return Errors.forCode((short) new MetadataReader(ByteBuffer.wrap(bytes)).int32());
    }

    public static byte[] loadReport(LoadReport report) {
        return LoadReportFields.write(new MetadataWriter().int8(LOAD_REPORT), report)
                .toBytes();
    }

    /** Decodes the result of {@link #loadReport}. */
    public static LoadReport readLoadReport(byte[] request) {
        return LoadReportFields.read(new MetadataReader(ByteBuffer.wrap(request, 1, request.length - 1)));
    }

    public static Errors loadReportResponse(byte[] bytes) {
        return mayRegisterResponse(bytes);
    }

    public static byte[] clock(int brokerId, long timeMs, boolean isConfirmed) {
        return new MetadataWriter()
                .int8(CLOCK)
                .int32(brokerId)
                .int64(timeMs)
                .bool(isConfirmed)
                .toBytes();
    }

    /** The time of a majority of the voters, if so many have reported. */
    public static Optional<MajorityTime> clockResponse(byte[] bytes) {
        MetadataReader in = new MetadataReader(ByteBuffer.wrap(bytes));
        return in.bool() ? Optional.of(new MajorityTime(in.int64(), in.bool())) : Optional.empty();
    }

    public static byte[] workReport(WorkReport report) {
        MetadataWriter out = new MetadataWriter();
        return out.int8(WORK_REPORT)
                .int32(report.brokerId())
                .bool(report.isWarmingUp())
                .int64(report.diskBytesPerSecond())
                .int64(report.networkBytesPerSecond())
                .map(report.waitMs(), (id, ms) -> out.int32(id).int64(ms))
                .list(report.rare().stream().sorted().toList(), out::int32)
                .toBytes();
    }

    private static WorkReport workReport(MetadataReader in) {
        return new WorkReport(
                in.int32(),
                in.bool(),
                in.int64(),
                in.int64(),
                in.map(4 + 8, in::int32, in::int64),
                Set.copyOf(in.list(4, in::int32)));
    }

    public static long workReportResponse(byte[] bytes) {
        return new MetadataReader(ByteBuffer.wrap(bytes)).int64();
    }

    public static byte[] quorum() {
        return new MetadataWriter().int8(QUORUM).toBytes();
    }

    public static QuorumState quorumResponse(byte[] bytes) {
        MetadataReader in = new MetadataReader(ByteBuffer.wrap(bytes));
        int leaderId = in.int32();
        long term = in.int64();
        long committed = in.int64();
        return new QuorumState(leaderId, term, committed, in.list(MEMBER_BYTES, () -> member(in)));
    }

    private static QuorumState.Member member(MetadataReader in) {
        int brokerId = in.int32();
        Uuid directory = in.uuid();
        boolean votes = in.bool();
        long end = in.int64();
        return new QuorumState.Member(brokerId, directory, votes, end, in.int64());
    }

    /**
     * Processes a request on the active controller.
     *
     * @param quorum describes the current metadata quorum
     * @param workReports takes in a report, and returns the version of the image in which its broker is demoted, or -1
     */
    public static CompletableFuture<byte[]> handle(
            ControllerTasks controller,
            Callable<QuorumState> quorum,
            ToLongFunction<WorkReport> workReports,
            byte[] request) {
        MetadataReader in = new MetadataReader(ByteBuffer.wrap(request));
        int type = in.int8();
        return switch (type) {
            case HEARTBEAT -> controller.heartbeat(heartbeat(in)).thenApply(ControllerRequestCodec::encode);
            case MAY_REGISTER -> {
                int brokerId = in.int32();
                yield CompletableFuture.completedFuture(encode(controller.mayRegister(brokerId, in.uuid())));
            }
            case QUORUM -> call(quorum).thenApply(ControllerRequestCodec::encode);
            case CLOCK -> {
                int brokerId = in.int32();
                long timeMs = in.int64();
                boolean isConfirmed = in.bool();
                yield call(quorum)
                        .thenApply(
                                state -> encode(controller.reportClock(brokerId, timeMs, isConfirmed, state.voters())));
            }
            case LOAD_REPORT -> CompletableFuture.completedFuture(encode(controller.report(LoadReportFields.read(in))));
            case WORK_REPORT ->
                CompletableFuture.completedFuture(new MetadataWriter()
                        .int64(workReports.applyAsLong(workReport(in)))
                        .toBytes());
            default ->
                CompletableFuture.failedFuture(new MetadataFormatException(
                        "Controller request " + type + " is not supported: a broker with a newer Millrace sent it"));
        };
    }

    private static CompletableFuture<QuorumState> call(Callable<QuorumState> state) {
        try {
            return CompletableFuture.completedFuture(state.call());
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static byte[] encode(QuorumState quorum) {
        MetadataWriter out = new MetadataWriter();
        return out.int32(quorum.leaderId())
                .int64(quorum.term())
                .int64(quorum.committed())
                .list(
                        quorum.members(),
                        member -> out.int32(member.brokerId())
                                .uuid(member.directory())
                                .bool(member.votes())
                                .int64(member.end())
                                .int64(member.silentMs()))
                .toBytes();
    }

    private static byte[] encode(Optional<MajorityTime> time) {
        return new MetadataWriter()
                .bool(time.isPresent())
                .int64(time.map(MajorityTime::timeMs).orElse(0L))
                .bool(time.filter(MajorityTime::isAgreed).isPresent())
                .toBytes();
    }

    private static Heartbeat heartbeat(MetadataReader in) {
        int brokerId = in.int32();
        long brokerEpoch = in.int64();
        long version = in.int64();
        boolean wantFence = in.bool();
        boolean wantShutdown = in.bool();
        List<Uuid> failed = in.list(CommandFormatV1.UUID_BYTES, in::uuid);
        long latencyNanos = in.int64();
        return new Heartbeat(brokerId, brokerEpoch, version, wantFence, wantShutdown, failed, latencyNanos);
    }

    private static byte[] encode(HeartbeatResponse answer) {
        return new MetadataWriter()
                .int32(answer.error().code())
                .bool(answer.caughtUp())
                .bool(answer.fenced())
                .bool(answer.shouldShutDown())
                .toBytes();
    }

    private static byte[] encode(Errors error) {
        return new MetadataWriter().int32(error.code()).toBytes();
    }
}
