/** {@code millrace connect}. Its classes are loaded without the jars of the worker, for the help, so only bodies of methods may use those. */
@NullMarked
package io.millrace.cli.connect;

import org.jspecify.annotations.NullMarked;
