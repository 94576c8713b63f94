package io.millrace.compat.oracle;

import java.util.ArrayList;
import java.util.List;

/** Lists the scenarios of all API keys. */
final class Scenarios {
    private Scenarios() {}

    static List<Scenario> all() {
        var all = new ArrayList<Scenario>();
        all.addAll(MetadataScenarios.all());
        all.addAll(ProduceScenarios.all());
        all.addAll(TopicRuleScenarios.all());
        all.addAll(FetchScenarios.all());
        all.addAll(OffsetScenarios.all());
        all.addAll(TopicScenarios.all());
        all.addAll(ControllerScenarios.all());
        all.addAll(UserScenarios.all());
        all.addAll(ConfigScenarios.all());
        all.addAll(QuotaScenarios.all());
        all.addAll(DelegationTokenScenarios.all());
        all.addAll(GroupScenarios.all());
        all.addAll(CommitScenarios.all());
        all.addAll(ConsumerGroupScenarios.all());
        all.addAll(GroupUpgradeScenarios.all());
        all.addAll(ShareGroupScenarios.all());
        all.addAll(TelemetryScenarios.all());
        all.addAll(StreamsGroupScenarios.all());
        all.addAll(TransactionScenarios.all());
        all.addAll(TransactionalWriteScenarios.all());
        all.addAll(TransactionViewScenarios.all());
        return all;
    }
}
