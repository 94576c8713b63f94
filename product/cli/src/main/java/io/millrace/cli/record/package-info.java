/**
 * {@code millrace produce} and {@code millrace consume}: records as lines of text or JSON. The JSON of {@code consume} can be produced again.
 *
 * <pre>
 * stdin -> {@link io.millrace.cli.input.InputReader} -> {@link io.millrace.cli.record.RecordParser} -> ProduceRun -> broker
 * broker -> ConsumeLoop -> {@link io.millrace.cli.print.RecordFormatter} -> stdout
 * </pre>
 */
@NullMarked
package io.millrace.cli.record;

import org.jspecify.annotations.NullMarked;
