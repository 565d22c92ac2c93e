using Hangfire.AspNetCore;

namespace Swim.Hangfire.Tests.Conformance;

public interface IGreeter
{
    void Greet(string tag);
}

public sealed class Greeter(ScopedResource resource) : IGreeter
{
    public void Greet(string tag)
    {
        resource.Tag = tag;
        Work.Record(tag, $"use {++resource.Uses}");
    }
}

public sealed class ScopedResource : IDisposable
{
    public string Tag { get; set; } = "";

    public int Uses { get; set; }

    public void Dispose() => Work.Record(Tag, "disposed");
}

/// <summary>A job class that the container can't create.</summary>
public sealed class Handmade(string maker)
{
    public void Run(string tag) => Work.Record(tag, maker);
}

internal sealed class TestActivator(IServiceScopeFactory scopes) : AspNetCoreJobActivator(scopes)
{
    public override JobActivatorScope BeginScope(JobActivatorContext context) =>
        context.BackgroundJob.Job.Type == typeof(Handmade) ? new HandmadeScope() : base.BeginScope(context);

    private sealed class HandmadeScope : JobActivatorScope
    {
        public override object Resolve(Type type) => new Handmade("activator");
    }
}
