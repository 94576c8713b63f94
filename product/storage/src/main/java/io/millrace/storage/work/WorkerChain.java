package io.millrace.storage.work;

import com.google.common.util.concurrent.Uninterruptibles;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of one worker, or of workers that pass work on to each other. There is a thread for each worker, so none waits for another.
 * But any thread runs any step: if a step wakes the next worker, its thread goes on with that one. That saves waking a thread, which costs as much
 * CPU as a small append. Safe for any thread.
 */
final class WorkerChain {
    private static final Logger LOG = LoggerFactory.getLogger(WorkerChain.class);

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition hasWork = lock.newCondition();

    /** The last worker of the chain is first. Guarded by the lock. */
    private final List<Link> links = new ArrayList<>();

    /** Starts a worker that comes before all present ones. */
    Link startFirst(String name, Worker.Step step) {
        Link link;
        lock.lock();
        try {
            link = new Link(name, step, !links.isEmpty());
            if (!links.isEmpty()) {
                links.getLast().previous = link;
            }
            links.add(link);
        } finally {
            lock.unlock();
        }
        link.thread.start();
        return link;
    }

    /** One worker. Its thread ends when it does. */
    final class Link implements Worker {
        private final String name;
        private final Step step;
        private final boolean hasNext;
        private final Thread thread;
        private volatile @Nullable Link previous;
        private volatile boolean woken;

        /** The thread that runs the step now. Changed under the lock, as are the fields below. */
        private volatile @Nullable Thread runner;

        private boolean stopRequested;
        private boolean isLastRun;
        private boolean ended;

        private Link(String name, Step step, boolean hasNext) {
            this.hasNext = hasNext;
            this.name = name;
            this.step = step;
            this.thread = Thread.ofPlatform().daemon().name(name).unstarted(() -> work(this));
        }

        WorkerChain chain() {
            return WorkerChain.this;
        }

        @Override
        public void wake() {
            if (woken) {
                return;
            }
            woken = true;
            Link before = previous;
            if (before == null || !Thread.currentThread().equals(before.runner)) {
                lock.lock();
                try {
                    signalIfReady();
                } finally {
                    lock.unlock();
                }
            }
        }

        private boolean isReady() {
            return (woken || stopRequested) && runner == null && !ended;
        }

        private void signalIfReady() {
            if (isReady()) {
                hasWork.signal();
            }
        }

        @Override
        public void stop() {
            lock.lock();
            try {
                stopRequested = true;
                signalIfReady();
            } finally {
                lock.unlock();
            }
            Uninterruptibles.joinUninterruptibly(thread);
        }

        /** Runs the step once. Returns whether the worker goes on. */
        private boolean run() {
            try {
                boolean mayHaveMore = step.run();
                boolean isIdle = step.isIdle();
                // To look for more work without a reason would wake a second thread while this one runs the next
                // worker.
                if (mayHaveMore && (!isIdle || !hasNext || isLastRun)) {
                    woken = true;
                    return true;
                }
                return !isLastRun || !isIdle;
            } catch (RuntimeException | Error e) {
                LOG.error("Worker {} has failed and ended", name, e);
                step.died(e);
                return false;
            }
        }
    }

    /** Runs the steps of all workers until the thread's own worker has ended. */
    private void work(Link own) {
        lock.lock();
        try {
            while (!own.ended) {
                Link next = takeReady();
                if (next == null) {
                    hasWork.awaitUninterruptibly();
                } else {
                    runUnlocked(next);
                }
            }
        } finally {
            hasWork.signalAll(); // this thread may leave work behind
            lock.unlock();
        }
    }

    /** Takes one worker that has work, and wakes a thread for each other one. */
    private @Nullable Link takeReady() {
        Link taken = null;
        for (int i = 0; i < links.size(); i++) {
            Link link = links.get(i);
            if (taken == null && link.isReady()) {
                taken = link;
                link.woken = false;
                link.isLastRun = link.stopRequested; // before the step, so that it sees all work from before the stop
                link.runner = Thread.currentThread();
            } else {
                link.signalIfReady();
            }
        }
        return taken;
    }

    private void runUnlocked(Link link) {
        boolean goesOn = false;
        lock.unlock();
        try {
            goesOn = link.run();
        } finally {
            lock.lock();
            link.runner = null;
            if (!goesOn) {
                link.ended = true;
                hasWork.signalAll();
            }
        }
    }
}
