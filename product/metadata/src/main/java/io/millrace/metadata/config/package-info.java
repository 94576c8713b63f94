/**
 * Determines which configuration values apply, and checks changes of them.
 *
 * <pre>
 * file, command line, environment -> {@link io.millrace.metadata.config.StaticConfig} --------+
 * dynamic values in the {@link io.millrace.metadata.ClusterImage} ----------------------------+-> {@link io.millrace.metadata.config.EffectiveConfig}
 * defaults in {@link io.millrace.metadata.config.keys} -----------------------------+
 *
 * AlterConfigs request -> {@link io.millrace.metadata.config.ConfigChangePlanner} -> ConfigChange for the metadata log
 * </pre>
 */
@NullMarked
package io.millrace.metadata.config;

import org.jspecify.annotations.NullMarked;
