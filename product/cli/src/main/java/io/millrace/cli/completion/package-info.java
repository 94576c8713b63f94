/** Shell completion. A short script for each shell passes the typed words to {@code millrace __complete}. */
@NullMarked
package io.millrace.cli.completion;

import org.jspecify.annotations.NullMarked;
