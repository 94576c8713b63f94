package io.millrace.security.admission;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The part of a requester's share that one request holds, until it is closed. A request may wait for its first amount. Later growth never
 * waits, so requests cannot deadlock. One thread at a time changes it; any thread may close it.
 */
public final class Charge implements AutoCloseable {
    private static final int WAIT_SECONDS_MAX = 20;
    /** Growth is rounded up to such steps if there is room, which saves most records from taking the lock. */
    private static final int STEP = 4 << 10;

    private final SharedBudget.Account account;
    private final long allowance;

    private long needed;
    private boolean leavesHalf;
    /** Written with the lock of the budget, as the fields below. */
    private volatile long held;

    private volatile boolean closed;
    private volatile @Nullable CompletableFuture<Void> wait;
    private boolean isReserved;

    /** @param allowance the amount that the request can use without the budget, because the number of requests is limited */
    public Charge(SharedBudget budget, Requester requester, long allowance) {
        this.account = budget.account(requester);
        this.allowance = allowance;
    }

    /** Lets this charge grow only while the requester's other charges hold less than half of the share. For what is held for long. */
    public Charge leavingHalf() {
        leavesHalf = true;
        return this;
    }

    /**
     * Waits until the requester may hold an amount, and takes it ahead of its {@link #use}. Completes on any thread. Fails with an
     * {@link OverBudgetException} after 20 seconds.
     *
     * @param growth the factor by which such requests usually grow. They wait for each other until the share has room for that
     */
    public CompletableFuture<Void> reserve(long amount, int growth) {
        long wanted = needed + amount - allowance;
        if (wanted > account.chargeMax()) {
            return CompletableFuture.failedFuture(account.refusal(wanted));
        }
        CompletableFuture<Void> admitted = account.await(() -> tryReserve(wanted, growth));
        if (admitted.isDone()) {
            return admitted;
        }
        wait = admitted;
        return admitted.orTimeout(WAIT_SECONDS_MAX, TimeUnit.SECONDS)
                .exceptionallyCompose(_ -> CompletableFuture.failedFuture(account.refusal(wanted)));
    }

    private boolean tryReserve(long wanted, int growth) {
        if ((account.reserved > 0 && (account.reserved + wanted) * growth > account.share()) || !tryHold(wanted)) {
            return false;
        }
        account.reserved += isReserved ? 0 : held;
        isReserved = true;
        return true;
    }

    /** Ends the wait of {@link #reserve} with a failure, because the client is gone. */
    public void stopWaiting() {
        CompletableFuture<Void> pending = wait;
        if (pending != null) {
            pending.cancel(false);
        }
    }

    /** Takes an amount ahead of its {@link #use}, without waiting. */
    public void prepare(long amount) throws OverBudgetException {
        long wanted = needed + amount - allowance;
        if (wanted > held && !tryHold(wanted + STEP) && !tryHold(wanted)) {
            throw account.refusal(wanted);
        }
    }

    /**
     * Counts an amount before it is allocated. After a failure the charge is unchanged.
     *
     * @param amount negative for what is no longer used. The charge keeps that until {@link #trim}
     */
    public void use(long amount) throws OverBudgetException {
        prepare(amount);
        needed += amount;
    }

    /** As {@link #use}, for parsing a schema or a response that contains schemas. */
    public void useForSchema(String text) throws OverBudgetException {
        use(JsonCost.ofSchema(text));
    }

    /** As {@link #use}, also above the share. For small or negative amounts, where the request cannot turn back. */
    public void useAnyway(long amount) {
        needed += amount;
        if (needed - allowance > held) {
            synchronized (account.budget()) {
                if (!closed) {
                    growTo(needed - allowance);
                }
            }
        }
    }

    /** Sets the amount in use, and gives back the rest. */
    public void resize(long amount) throws OverBudgetException {
        long wanted = amount - allowance;
        if (wanted > held && !tryHold(wanted)) {
            throw account.refusal(wanted);
        }
        needed = amount;
        trim();
    }

    /** Gives everything back, for a request that goes on. */
    public void clear() {
        needed = 0;
        trim();
    }

    /** Gives back what is not in use. */
    public void trim() {
        long kept = Math.max(0, needed - allowance);
        if (held > kept) {
            release(kept);
        }
    }

    /** Whether the request could use so much more if the broker had no other. */
    public boolean couldUse(long amount) {
        return needed + amount - allowance <= account.chargeMax();
    }

    /** The amount that the requester can still take. */
    public long room() {
        return Math.max(0, account.share() / (leavesHalf ? 2 : 1) - account.held());
    }

    private boolean tryHold(long wanted) {
        synchronized (account.budget()) {
            if (wanted <= held) {
                return true;
            }
            long others = account.held() - held;
            long share = account.share();
            if (closed
                    || wanted > account.chargeMax()
                    || others + wanted > share
                    || (leavesHalf && others >= share / 2)) {
                return false;
            }
            growTo(wanted);
            return true;
        }
    }

    private void growTo(long wanted) {
        account.take(wanted - held);
        account.reserved += isReserved ? wanted - held : 0;
        held = wanted;
    }

    private void release(long kept) {
        long freed;
        synchronized (account.budget()) {
            freed = Math.max(0, held - kept);
            account.reserved -= isReserved ? freed : 0;
            held -= freed;
        }
        if (freed > 0) {
            account.giveBack(freed);
        }
    }

    /** Gives everything back, and refuses further growth. */
    @Override
    public void close() {
        closed = true;
        stopWaiting();
        release(0);
    }
}
