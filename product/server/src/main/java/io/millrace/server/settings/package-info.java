/**
 * Translates the broker's configuration into the settings of each module: at startup ({@code *Settings}), and whenever
 * it changes while the broker runs ({@link io.millrace.server.settings.DynamicBrokerConfig}).
 */
@NullMarked
package io.millrace.server.settings;

import org.jspecify.annotations.NullMarked;
