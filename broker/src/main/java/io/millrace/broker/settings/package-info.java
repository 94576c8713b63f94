/**
 * Translates the broker's configuration into the settings of each module: at startup ({@code *Settings}), and whenever
 * it changes while the broker runs ({@link io.millrace.broker.settings.DynamicBrokerConfig}).
 */
@NullMarked
package io.millrace.broker.settings;

import org.jspecify.annotations.NullMarked;
