package io.millrace.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.disk.FileDisk;
import io.millrace.storage.disk.OpenFiles;
import io.millrace.storage.disk.Reads;
import io.millrace.storage.disk.SharedFile;
import io.millrace.storage.disk.Writes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two readers compete with the writer of a real file, in which each number is the position behind it. */
class WriteBufferThreadsTest {
    private static final int FILE_BYTES = 2_000_000;

    private volatile int size;
    private volatile boolean writing = true;

    @Test
    void readersFindEverythingThatWasAppended(@TempDir Path directory) throws Exception {
        var disk = new FileDisk();
        SharedFile shared = new OpenFiles(disk, 1).file(directory.resolve("numbers"));
        var buffer = new WriteBuffer(disk, shared);
        var pool = new WriteBufferPool(1);
        try (FileChannel file = disk.openToWrite(shared.path());
                var threads = Executors.newCachedThreadPool()) {
            append(file, buffer, pool);
            assertThat(file.size()).isZero();
            var first = threads.submit(() -> follow(shared));
            var second = threads.submit(() -> follow(shared));
            try {
                while (size < FILE_BYTES) {
                    append(file, buffer, pool);
                }
            } finally {
                writing = false;
            }
            assertThat(first.get() + second.get()).as("wrong reads").isZero();
        } finally {
            shared.retire();
        }
    }

    private void append(FileChannel file, WriteBuffer buffer, WriteBufferPool pool) throws IOException {
        int end = size + Integer.BYTES;
        ByteBuffer[] number = {ByteBuffer.allocate(Integer.BYTES).putInt(0, end)};
        if (!buffer.tryToAdd(file, new WriteBuffer.Append(List.of(number), size, end), pool, 30)) {
            Writes.fully(file, number, 1, size);
        }
        size = end;
    }

    private int follow(SharedFile shared) throws IOException {
        int wrong = 0;
        do {
            wrong += shared.using(this::hasLastNumber) ? 0 : 1;
            LockSupport.parkNanos(1); // so that the file is sometimes without a reader
        } while (writing);
        return wrong;
    }

    private boolean hasLastNumber(FileChannel file) throws IOException {
        int end = size;
        ByteBuffer number = ByteBuffer.allocate(Integer.BYTES);
        return Reads.fully(file, number, end - Integer.BYTES) && number.getInt(0) == end;
    }
}
