package io.millrace.monitoring.metrics;

import io.millrace.api.standby.StandbyStatus;

/** This broker's part of the status of a standby. Only the broker that directs the copy knows the lag. */
record StandbyMetrics(StandbyStatus status) implements MetricsSource {
    @Override
    public void addTo(MetricFamilies metrics) {
        if (status.state().equals(StandbyStatus.NONE)) {
            return;
        }
        metrics.gauge(
                        "millrace_standby_problems",
                        "Topics of a standby whose copy has stopped, and 1 more if the whole link has.")
                .sample(status.stoppedTopics().size() + (status.problem().isEmpty() ? 0 : 1));
        if (status.lagMs() != StandbyStatus.UNKNOWN) {
            metrics.gauge(
                            "millrace_standby_lag_seconds",
                            "Age of the primary's state that a forced promotion keeps for certain.")
                    .sample(status.lagMs() / 1_000.0);
        }
        if (!status.state().equals(StandbyStatus.STARTING) && status.lag() != StandbyStatus.UNKNOWN) {
            metrics.gauge(
                            "millrace_standby_lag_records",
                            "Records that the primary had at the last contact, and the standby lacks.")
                    .sample(status.lag());
        }
    }
}
