using System.Reflection;
using Hangfire.States;
using Hangfire.Storage;

namespace Swim.Hangfire.Tests.Migration;

internal enum WriteStep
{
    BeforeLock,
    BeforeCommit,
    AfterCommit,
    AfterUnlock,
}

/// <summary>Reports each step of a write, with the name of the connection's latest lock, to a callback that can throw.</summary>
internal sealed class WatchedStorage(JobStorage inner, Action<WriteStep, string> onWrite) : JobStorage
{
    public override IMonitoringApi GetMonitoringApi() => inner.GetMonitoringApi();

    public override IEnumerable<IStateHandler> GetStateHandlers() => inner.GetStateHandlers();

    public override bool HasFeature(string featureId) => inner.HasFeature(featureId);

    public override IStorageConnection GetConnection()
    {
        var resource = "";
        return Interceptor.Wrap(inner.GetConnection(), (method, arguments, call) =>
        {
            if (method == nameof(IStorageConnection.CreateWriteTransaction)) return Watch((IWriteOnlyTransaction)call()!, resource);
            if (method != nameof(IStorageConnection.AcquireDistributedLock)) return call();
            onWrite(WriteStep.BeforeLock, resource = (string)arguments[0]!);
            return Watch((IDisposable)call()!, resource);
        });
    }

    private IWriteOnlyTransaction Watch(IWriteOnlyTransaction transaction, string resource) =>
        Interceptor.Wrap(transaction, (method, _, call) =>
        {
            if (method != nameof(IWriteOnlyTransaction.Commit)) return call();
            onWrite(WriteStep.BeforeCommit, resource);
            call();
            onWrite(WriteStep.AfterCommit, resource);
            return null;
        });

    private IDisposable Watch(IDisposable held, string resource) => Interceptor.Wrap(held, (_, _, call) =>
    {
        call();
        onWrite(WriteStep.AfterUnlock, resource);
        return null;
    });

#pragma warning disable CA1852 // DispatchProxy derives from this class at run time.
    public class Interceptor : DispatchProxy
#pragma warning restore CA1852
    {
        private Func<MethodInfo, object?[], object?> _invoke = null!;

        public static T Wrap<T>(T target, Func<string, object?[], Func<object?>, object?> intercept)
            where T : class
        {
            var proxy = Create<T, Interceptor>();
            ((Interceptor)(object)proxy)._invoke = (method, arguments) =>
                intercept(method.Name, arguments, () => method.Invoke(target, BindingFlags.DoNotWrapExceptions, null, arguments, null));
            return proxy;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => _invoke(targetMethod!, args ?? []);
    }
}
