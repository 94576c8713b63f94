package io.millrace.client;

import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.errors.NetworkException;

/** Lists the transactions of all brokers with Kafka's admin client. */
public final class TransactionListings {
    private TransactionListings() {}

    /**
     * Makes one attempt. The client reports an illegal argument if its cached metadata lacks a broker that the cluster has named, as after that
     * broker's restart. It then refreshes the metadata, so this method throws a retriable exception instead.
     */
    public static List<TransactionListing> read(Admin admin, ListTransactionsOptions options) {
        try {
            return List.copyOf(
                    AdminResponses.await(admin.listTransactions(options).all()));
        } catch (IllegalArgumentException e) {
            if (!String.valueOf(e.getMessage()).startsWith("Unexpected key set")) {
                throw e;
            }
            throw new NetworkException("A broker has started or stopped while the transactions were listed", e);
        }
    }
}
