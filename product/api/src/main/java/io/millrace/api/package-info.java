/**
 * The requests and responses of Millrace's operations, with one package for each feature. The command, the console and the HTTP API call them
 * through an {@link io.millrace.protocol.operation.OperationClient}, and so need none of the classes that execute them. The names of the
 * components of all records are JSON fields, which other versions read.
 */
@NullMarked
package io.millrace.api;

import org.jspecify.annotations.NullMarked;
