package io.millrace.security.admission;

import com.google.common.collect.MapMaker;
import io.millrace.protocol.state.BudgetUsage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/**
 * Divides a limited amount, usually of bytes, among requesters. The share of each is two thirds of what the others leave, and at most half of
 * the limit. So a newcomer finds room whatever a few others hold. Administrators have a reserve beyond the limit. Safe for any thread.
 */
public final class SharedBudget {
    /** The heap for the bodies of requests, for what is made of them, and for responses. All brokers of a process share one heap. */
    public static final SharedBudget REQUESTS =
            new SharedBudget("memory for requests", Runtime.getRuntime().maxMemory() / 3);

    private static final int RESERVE_DIVISOR = 8;
    private static final int MARGIN_DIVISOR = 32;
    /** Keeps the arithmetic from overflowing. */
    private static final long LIMIT_MAX = Long.MAX_VALUE / 8;

    private final String name;
    private final long limit;
    private final AtomicLong heldByUsers = new AtomicLong();
    private final AtomicLong heldByAdministrators = new AtomicLong();
    private final LongAdder waits = new LongAdder();
    private final LongAdder refusals = new LongAdder();
    /** An account lasts as long as a connection, request or waiter refers to it. */
    private final Map<Requester, Account> accounts = new MapMaker().weakValues().makeMap();
    /** The accounts with waiters. Guarded by this object. */
    private final Set<Account> waiting = new LinkedHashSet<>();

    private volatile boolean hasWaiters;

    private record Waiter(BooleanSupplier condition, CompletableFuture<Void> admitted) {}

    /** @param name of what it limits, for error messages */
    public SharedBudget(String name, long limit) {
        this.name = name;
        this.limit = Math.clamp(limit, 1, LIMIT_MAX);
    }

    public Account account(Requester requester) {
        return accounts.computeIfAbsent(requester, Account::new);
    }

    public long used() {
        return heldByUsers.get() + heldByAdministrators.get();
    }

    public BudgetUsage usage() {
        return new BudgetUsage(used(), limit, waits.sum(), refusals.sum());
    }

    public boolean hasWaiters() {
        return hasWaiters;
    }

    /** Admits the waiters of each account in their order. The account that holds least goes first. */
    private void admitWaiters() {
        List<Waiter> admitted = new ArrayList<>();
        synchronized (this) {
            List<Map.Entry<Long, Account>> inTurn = waiting.stream()
                    .map(account -> Map.entry(account.held(), account))
                    .sorted(Map.Entry.comparingByKey())
                    .toList();
            for (Map.Entry<Long, Account> each : inTurn) {
                Queue<Waiter> waiters = each.getValue().waiters;
                while (!waiters.isEmpty()
                        && (waiters.element().admitted().isDone()
                                || waiters.element().condition().getAsBoolean())) {
                    admitted.add(waiters.remove());
                }
            }
            waiting.removeIf(account -> account.waiters.isEmpty());
            hasWaiters = !waiting.isEmpty();
        }
        admitted.forEach(waiter -> waiter.admitted().complete(null));
    }

    /** The part of the budget that one requester holds. Counting takes no lock, because the Kafka port does it for each request. */
    public final class Account {
        private final Requester requester;
        private final AtomicLong held = new AtomicLong();
        /** Guarded by the budget, as the field below. */
        private final Queue<Waiter> waiters = new ArrayDeque<>(0);
        /** The part that belongs to charges which have called {@link Charge#reserve}. */
        long reserved;

        private Account(Requester requester) {
            this.requester = requester;
        }

        SharedBudget budget() {
            return SharedBudget.this;
        }

        public long held() {
            return held.get();
        }

        /** The most that the requester may hold now. */
        public long share() {
            long left = limit + held.get() - heldByAdministrators.get();
            if (requester.isAdministrator()) {
                // Users that have exceeded the limit with take() do not reduce the reserve.
                left += Math.ceilDiv(limit, RESERVE_DIVISOR) - Math.min(limit, heldByUsers.get());
            } else {
                left -= heldByUsers.get();
            }
            return Math.clamp(Math.ceilDiv(2 * left, 3), 0, Math.ceilDiv(limit, 2));
        }

        /** Less than the largest share, so that a request of this size also fits beside its own head and a few small requests. */
        long chargeMax() {
            return Math.ceilDiv(limit, 2) - limit / MARGIN_DIVISOR;
        }

        /** Whether any of the share is left. A caller that then takes more than the rest exceeds it by one request. */
        public boolean hasRoom() {
            return held.get() < share();
        }

        /** Counts an amount, also above the share. */
        public void take(long amount) {
            held.addAndGet(amount);
            (requester.isAdministrator() ? heldByAdministrators : heldByUsers).addAndGet(amount);
        }

        /** Takes an amount if any of the share is left. Unlike with {@link #take}, only one caller can exceed it. */
        public boolean takeIfRoom(long amount) {
            synchronized (SharedBudget.this) {
                boolean hasRoom = hasRoom();
                if (hasRoom) {
                    take(amount);
                }
                return hasRoom;
            }
        }

        public void giveBack(long amount) {
            take(-amount);
            if (hasWaiters) {
                admitWaiters();
            }
        }

        /** Calls back once, on any thread, when {@link #hasRoom} holds. */
        public void awaitRoom(Runnable onRoom) {
            var _ = await(this::hasRoom).thenRun(onRoom);
        }

        /**
         * Completes when a condition holds for the first waiter of this account. A waiter leaves when anybody completes its future.
         *
         * @param condition runs with the lock of the budget
         */
        CompletableFuture<Void> await(BooleanSupplier condition) {
            var waiter = new Waiter(condition, new CompletableFuture<>());
            synchronized (SharedBudget.this) {
                if (waiters.isEmpty() && condition.getAsBoolean()) {
                    return CompletableFuture.completedFuture(null);
                }
                waits.increment();
                waiters.add(waiter);
                waiting.add(this);
                hasWaiters = true;
            }
            var _ = waiter.admitted().whenComplete((_, failure) -> {
                if (failure != null) {
                    leave(waiter);
                }
            });
            admitWaiters(); // an amount may have been given back before hasWaiters was set
            return waiter.admitted();
        }

        private void leave(Waiter waiter) {
            synchronized (SharedBudget.this) {
                waiters.remove(waiter);
            }
            admitWaiters();
        }

        OverBudgetException refusal(long wanted) {
            refusals.increment();
            return wanted > chargeMax()
                    ? OverBudgetException.tooLarge(chargeMax())
                    : OverBudgetException.busy(requester, name);
        }
    }
}
