/** Receives bodies within a memory budget, and writes their records to the leaders. All routes that send records share it. */
@NullMarked
package io.millrace.rest.produce;

import org.jspecify.annotations.NullMarked;
