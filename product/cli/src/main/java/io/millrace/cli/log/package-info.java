/**
 * {@code millrace log}: shows and checks log files without a broker.
 *
 * <pre>
 * files -> io.millrace.storage.inspect.LogInspection -> LogItem -> LogItemText or LogItemJson
 * </pre>
 */
@NullMarked
package io.millrace.cli.log;

import org.jspecify.annotations.NullMarked;
