package io.millrace.metadata.controller;

import io.millrace.metadata.config.keys.BrokerMoveKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import java.util.concurrent.TimeUnit;

/**
 * The configuration of automatic moves that can change while the controller runs.
 *
 * @param repair auto.repair.enable
 * @param repairDelayNanos auto.repair.delay.ms
 * @param balance auto.balance.enable
 */
public record AutomationSettings(boolean repair, long repairDelayNanos, boolean balance) {
    public static final AutomationSettings OFF = new AutomationSettings(false, Long.MAX_VALUE, false);

    public static AutomationSettings of(ConfigValues values) {
        return new AutomationSettings(
                values.bool(BrokerMoveKeys.REPAIR_ENABLE),
                TimeUnit.MILLISECONDS.toNanos(values.longValue(BrokerMoveKeys.REPAIR_DELAY_MS)),
                values.bool(BrokerMoveKeys.BALANCE_ENABLE));
    }
}
