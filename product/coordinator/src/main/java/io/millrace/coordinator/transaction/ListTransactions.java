package io.millrace.coordinator.transaction;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.millrace.coordinator.BoundedRegex;
import io.millrace.coordinator.ShardRouter.ShardList;
import io.millrace.coordinator.transaction.record.TransactionStatus;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.Errors;

/** Builds ListTransactions responses, and applies the filters of the request (KIP-664, KIP-994, KIP-1152). */
final class ListTransactions {
    private static final Set<String> STATES = Arrays.stream(TransactionStatus.values())
            .map(TransactionStatus::text)
            .collect(Collectors.toSet());

    private ListTransactions() {}

    static ListTransactionsResponseData of(
            ListTransactionsRequestData request, ShardList<Transaction> transactions, long nowMs) {
        ListTransactionsResponseData response = new ListTransactionsResponseData();
        if (transactions.error() != Errors.NONE) {
            return response.setErrorCode(transactions.error().code());
        }
        Predicate<Transaction> filter;
        try {
            filter = filter(request, nowMs);
        } catch (PatternSyntaxException e) {
            return response.setErrorCode(Errors.INVALID_REGULAR_EXPRESSION.code());
        }
        transactions.entries().stream()
                .filter(filter)
                .forEach(transaction -> response.transactionStates().add(state(transaction)));
        return response.setUnknownStateFilters(request.stateFilters().stream()
                .filter(state -> !STATES.contains(state))
                .toList());
    }

    private static Predicate<Transaction> filter(ListTransactionsRequestData request, long nowMs) {
        Set<String> states = new HashSet<>(request.stateFilters());
        Set<Long> producerIds = new HashSet<>(request.producerIdFilters());
        long minDurationMs = request.durationFilter();
        String pattern = request.transactionalIdPattern();
        Predicate<Transaction> filter = transaction ->
                (states.isEmpty() || states.contains(transaction.status().text()))
                        && (producerIds.isEmpty()
                                || producerIds.contains(transaction.producer().id()))
                        && (minDurationMs < 0 || nowMs - transaction.startMs() > minDurationMs);
        if (pattern == null || pattern.isEmpty()) {
            return filter;
        }
        Pattern ids = BoundedRegex.compile(pattern);
        return filter.and(transaction -> ids.matches(transaction.id()));
    }

    private static TransactionState state(Transaction transaction) {
        return new TransactionState()
                .setTransactionalId(transaction.id())
                .setProducerId(transaction.producer().id())
                .setTransactionState(transaction.status().text());
    }
}
