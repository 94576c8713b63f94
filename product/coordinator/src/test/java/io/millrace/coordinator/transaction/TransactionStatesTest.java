package io.millrace.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.transaction.TransactionCoordinator.Verified;
import io.millrace.coordinator.transaction.record.TransactionStatus;
import io.millrace.coordinator.transaction.record.TransactionValue.Producer;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the results of all requests in all states with a table, for clients of transactions version 0 and 2. A cell has the error, then
 * the new state and by how much the producer epoch has increased; "-" stands for success without a change.
 *
 * <p>Requests marked "current" or "again" name the client's current or previous producer. Those marked "zombie" have an old epoch.
 */
class TransactionStatesTest {
    private static final String VERSION_0 = """
                         Empty                      Ongoing                    PrepareCommit              PrepareAbort               CompleteCommit             CompleteAbort
        init             Empty +1                   busy, PrepareAbort +1      busy                       busy                       Empty +1                   Empty +1
        init, current    Empty +1                   busy, PrepareAbort +1      busy                       busy                       Empty +1                   Empty +1
        init, zombie     fenced                     fenced                     busy                       busy                       fenced                     fenced
        add              Ongoing                    -                          busy                       busy                       Ongoing                    Ongoing
        add, zombie      fenced                     fenced                     busy                       busy                       fenced                     fenced
        verify           missing                    -                          busy                       busy                       missing                    missing
        commit           invalid                    PrepareCommit              busy                       busy                       -                          invalid
        commit again     unknown                    unknown                    unknown                    unknown                    unknown                    unknown
        commit, zombie   fenced                     fenced                     fenced                     fenced                     fenced                     fenced
        abort            invalid                    PrepareAbort               busy                       busy                       invalid                    -
        abort again      unknown                    unknown                    unknown                    unknown                    unknown                    unknown
        abort, zombie    fenced                     fenced                     fenced                     fenced                     fenced                     fenced
        markers written  -                          -                          CompleteCommit             CompleteAbort              -                          -
        timeout          -                          PrepareAbort +1            -                          -                          -                          -
        id expires       Dead                       -                          -                          -                          Dead                       Dead
        """;

    private static final String VERSION_2 = """
                         Empty                      Ongoing                    PrepareCommit              PrepareAbort               CompleteCommit             CompleteAbort
        init             Empty +1                   busy, PrepareAbort +1      busy                       busy                       Empty +1                   Empty +1
        init, current    Empty +1                   busy, PrepareAbort +1      busy                       busy                       Empty +1                   Empty +1
        init, zombie     fenced                     fenced                     busy                       busy                       fenced                     fenced
        add              Ongoing                    -                          busy                       busy                       Ongoing                    Ongoing
        add, zombie      fenced                     fenced                     busy                       busy                       fenced                     fenced
        verify           missing                    -                          busy                       busy                       missing                    missing
        commit           invalid                    PrepareCommit +1           busy                       busy                       invalid                    invalid
        commit again     unknown                    unknown                    busy                       busy                       -                          fenced
        commit, zombie   fenced                     fenced                     busy                       busy                       fenced                     fenced
        abort            CompleteAbort +1           PrepareAbort +1            busy                       busy                       CompleteAbort +1           CompleteAbort +1
        abort again      unknown                    unknown                    busy                       busy                       invalid                    -
        abort, zombie    fenced                     fenced                     busy                       busy                       fenced                     fenced
        markers written  -                          -                          CompleteCommit             CompleteAbort              -                          -
        timeout          -                          PrepareAbort +1            -                          -                          -                          -
        id expires       Dead                       -                          -                          -                          Dead                       Dead
        """;

    private record Row(String name, Request request) {}

    private interface Request {
        Errors execute(SingleTransactionShard shard, Producer client);
    }

    private static List<Row> rows(int version) {
        List<Row> rows = new ArrayList<>(List.of(
                new Row("init", (shard, client) -> shard.init(null).error()),
                new Row("init, current", (shard, client) -> shard.init(client).error()),
                new Row(
                        "init, zombie",
                        (shard, client) -> shard.init(withEpoch(client, -2)).error()),
                new Row("add", (shard, client) -> shard.add(client, version)),
                new Row("add, zombie", (shard, client) -> shard.add(withEpoch(client, -2), version)),
                new Row("verify", (shard, client) -> {
                    Verified verified = shard.verify(client);
                    return verified.missing().isEmpty() ? verified.error() : Errors.TRANSACTION_ABORTABLE;
                })));
        for (boolean commit : new boolean[] {true, false}) {
            String end = commit ? "commit" : "abort";
            rows.add(new Row(
                    end, (shard, client) -> shard.end(client, commit, version).error()));
            rows.add(new Row(
                    end + " again",
                    (shard, client) -> shard.end(shard.state().previousProducer(), commit, version)
                            .error()));
            rows.add(new Row(
                    end + ", zombie",
                    (shard, client) ->
                            shard.end(withEpoch(client, -2), commit, version).error()));
        }
        rows.add(new Row("markers written", (shard, client) -> {
            shard.writeMarkers();
            return Errors.NONE;
        }));
        rows.add(new Row("timeout", (shard, client) -> {
            shard.advance(SingleTransactionShard.TIMEOUT_MS);
            shard.execute(new TransactionShardCommand.TimeoutDue(SingleTransactionShard.ID));
            return Errors.NONE;
        }));
        rows.add(new Row("id expires", (shard, client) -> {
            shard.advance(TransactionConfig.DEFAULTS.idExpirationMs());
            shard.execute(new TransactionShardCommand.ExpiryDue());
            return Errors.NONE;
        }));
        return rows;
    }

    private static Producer withEpoch(Producer client, int difference) {
        return new Producer(client.id(), (short) (client.epoch() + difference));
    }

    private static final List<TransactionStatus> STATES = List.of(
            TransactionStatus.EMPTY,
            TransactionStatus.ONGOING,
            TransactionStatus.PREPARE_COMMIT,
            TransactionStatus.PREPARE_ABORT,
            TransactionStatus.COMPLETE_COMMIT,
            TransactionStatus.COMPLETE_ABORT);

    /** A shard whose transaction is in this state, with some epochs behind it. */
    private static SingleTransactionShard in(TransactionStatus status, int version) {
        SingleTransactionShard shard = new SingleTransactionShard();
        for (int i = 0; i < 5; i++) {
            shard.init(null);
        }
        Producer client = shard.state().producer();
        if (status != TransactionStatus.EMPTY) {
            shard.add(client, version);
        }
        if (status.text().endsWith("Commit") || status.text().endsWith("Abort")) {
            shard.end(client, status.text().endsWith("Commit"), version);
        }
        if (status.text().startsWith("Complete")) {
            shard.writeMarkers();
        }
        assertThat(shard.state().status()).isEqualTo(status);
        return shard;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void returnsTheExpectedResultForEveryRequestInEveryState(int version) {
        StringBuilder table = new StringBuilder(
                line("", STATES.stream().map(TransactionStatus::text).toList()));
        for (Row row : rows(version)) {
            table.append(line(
                    row.name(),
                    STATES.stream().map(state -> cell(in(state, version), row)).toList()));
        }

        assertThat(table.toString()).isEqualTo(version == 0 ? VERSION_0 : VERSION_2);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void fencesACommitAfterTheTimeout(int version) {
        SingleTransactionShard shard = in(TransactionStatus.ONGOING, version);
        Producer client = shard.state().producer();
        shard.advance(SingleTransactionShard.TIMEOUT_MS);
        shard.execute(new TransactionShardCommand.TimeoutDue(SingleTransactionShard.ID));
        shard.writeMarkers();

        assertThat(shard.end(client, true, version).error()).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(shard.state().status()).isEqualTo(TransactionStatus.COMPLETE_ABORT);
    }

    private static String line(String name, List<String> cells) {
        StringJoiner line = new StringJoiner("", "", "\n");
        line.add("%-17s".formatted(name));
        cells.subList(0, cells.size() - 1).forEach(cell -> line.add("%-27s".formatted(cell)));
        return line.add(cells.getLast()).toString();
    }

    @Test
    void rejectsAnInvalidTransition() {
        Timestamps now = new Timestamps(0, 0);
        Transaction empty = Transaction.created("t", 100, 1_000, now);

        assertThatIllegalStateException()
                .isThrownBy(() -> empty.completed(now))
                .withMessage("Transactional id t cannot change from EMPTY to COMPLETE_ABORT");
    }

    private static String cell(SingleTransactionShard shard, Row row) {
        Transaction before = shard.state();
        Errors error = row.request().execute(shard, before.producer());
        if (!shard.exists()) {
            return "Dead";
        }
        List<String> parts = new ArrayList<>();
        if (error != Errors.NONE) {
            parts.add(ABBREVIATIONS.getOrDefault(error, error.name()));
        }
        Transaction after = shard.state();
        if (!after.withoutExpected().equals(before.withoutExpected())) {
            int epochs = after.producer().epoch() - before.producer().epoch();
            parts.add(after.status().text() + (epochs == 0 ? "" : " +" + epochs));
        }
        return parts.isEmpty() ? "-" : String.join(", ", parts);
    }

    private static final java.util.Map<Errors, String> ABBREVIATIONS = java.util.Map.of(
            Errors.CONCURRENT_TRANSACTIONS, "busy",
            Errors.PRODUCER_FENCED, "fenced",
            Errors.INVALID_TXN_STATE, "invalid",
            Errors.INVALID_PRODUCER_ID_MAPPING, "unknown",
            Errors.TRANSACTION_ABORTABLE, "missing");
}
