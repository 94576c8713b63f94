/** Installs, lists and removes the plug-ins of Kafka Connect, and offers them the worker's connection. */
@NullMarked
package io.millrace.connect.plugin;

import org.jspecify.annotations.NullMarked;
