package io.millrace.compat.oracle;

import static org.apache.kafka.common.protocol.ApiKeys.CREATE_DELEGATION_TOKEN;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_DELEGATION_TOKEN;
import static org.apache.kafka.common.protocol.ApiKeys.EXPIRE_DELEGATION_TOKEN;
import static org.apache.kafka.common.protocol.ApiKeys.RENEW_DELEGATION_TOKEN;

import java.util.List;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData.CreatableRenewers;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;

/** Delegation tokens for clients that have not authenticated: there are none. */
final class DelegationTokenScenarios {
    private static final byte[] SECRET = {1, 2, 3};

    private DelegationTokenScenarios() {}

    static List<Scenario> all() {
        return List.of(
                Scenario.of(CREATE_DELEGATION_TOKEN, "without authentication", e -> {
                    e.send(new CreateDelegationTokenRequestData());
                    e.send(new CreateDelegationTokenRequestData()
                            .setRenewers(List.of(new CreatableRenewers()
                                    .setPrincipalType("Group")
                                    .setPrincipalName("g"))));
                }),
                Scenario.of(
                        RENEW_DELEGATION_TOKEN,
                        "without authentication",
                        e -> e.send(new RenewDelegationTokenRequestData()
                                .setHmac(SECRET)
                                .setRenewPeriodMs(-1))),
                Scenario.of(
                        EXPIRE_DELEGATION_TOKEN,
                        "without authentication",
                        e -> e.send(new ExpireDelegationTokenRequestData()
                                .setHmac(SECRET)
                                .setExpiryTimePeriodMs(-1))),
                Scenario.of(DESCRIBE_DELEGATION_TOKEN, "without authentication", e -> {
                    e.send(new DescribeDelegationTokenRequestData().setOwners(null));
                    e.send(new DescribeDelegationTokenRequestData().setOwners(List.of()));
                }));
    }
}
