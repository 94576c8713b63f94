/** Logging of the broker and the other commands. It is configured in code, because reading an XML file takes a tenth of the startup time. */
@NullMarked
package io.millrace.server.logging;

import org.jspecify.annotations.NullMarked;
