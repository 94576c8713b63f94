package io.millrace.storage.disk;

import com.sun.jna.Function;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Platform;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Memory for direct I/O that a disk reads in one piece, instead of one for each 4 KB (decision 0008). */
public final class HugePage {
    private static final Logger LOG = LoggerFactory.getLogger(HugePage.class);
    public static final int BYTES = 2 << 20;
    private static final int MADV_HUGEPAGE = 14;

    private HugePage() {}

    /**
     * Returns a buffer of 2 MB that suits a {@link BlockFile}, or nothing on a system without huge pages. Linux uses ordinary pages if it has no free
     * huge page. May take long, because it loads JNA, and Linux may have to move other pages.
     */
    public static Optional<ByteBuffer> allocate() {
        try {
            return Platform.isLinux() ? advise(new Memory(2L * BYTES).align(BYTES)) : Optional.empty();
        } catch (LinkageError e) {
            LOG.debug("No huge page is used: cannot load JNA", e);
            return Optional.empty();
        }
    }

    private static Optional<ByteBuffer> advise(Memory page) {
        Function madvise = Function.getFunction(Platform.C_LIBRARY_NAME, "madvise");
        if (madvise.invokeInt(new Object[] {page, (long) BYTES, MADV_HUGEPAGE}) != 0) {
            LOG.debug("No huge page is used: madvise has failed with error {}", Native.getLastError());
            return Optional.empty();
        }
        page.setByte(0, (byte) 0); // the first write takes the page
        // JNA keeps the memory while the buffer is reachable.
        return Optional.of(page.getByteBuffer(0, BYTES).order(ByteOrder.BIG_ENDIAN));
    }
}
