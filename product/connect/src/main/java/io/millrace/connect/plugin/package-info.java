/** Installs, lists and removes the plug-ins of Kafka Connect. */
@NullMarked
package io.millrace.connect.plugin;

import org.jspecify.annotations.NullMarked;
