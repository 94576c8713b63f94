/**
 * The assignors of continuous queries. The name of each contains the hash of the query. A coordinator admits a member only if it shares an assignor
 * with all others, so two versions of a query never run in one group at the same time.
 */
@NullMarked
package io.millrace.sql.continuous.assign;

import org.jspecify.annotations.NullMarked;
