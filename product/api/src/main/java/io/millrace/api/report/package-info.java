/** The reports of a cluster and their rows. The module {@code insight} computes them. */
@NullMarked
package io.millrace.api.report;

import org.jspecify.annotations.NullMarked;
