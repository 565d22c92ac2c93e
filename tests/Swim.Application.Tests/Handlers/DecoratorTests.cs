using System.Linq.Expressions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Client.Handlers.Lookup;
using Swim.Cluster.Tests;
using Swim.Node;

namespace Swim.Application.Tests.Handlers;

/// <summary>A lambda names a class, and the registered service of its base class is another class.</summary>
public sealed class DecoratorTests
{
    private static readonly Dictionary<string, Sender> Services = new()
    {
        ["base class"] = Wrap<Sender>(new Smtp(), static inner => inner.Send()),
        ["concrete class"] = Wrap(new Smtp(), static inner => inner.Send()),
        ["nested"] = Wrap(Wrap(new Smtp(), static inner => inner.Send()), static inner => inner.Send()),
        ["lazy"] = Wrap(new Lazy<Sender>(new Smtp()), static inner => inner.Value.Send()),
        ["factory"] = Wrap<Func<Sender>>(static () => new Smtp(), static inner => inner().Send()),
        ["list"] = Wrap<List<Sender>>([new Smtp()], static inner => inner[0].Send()),
        ["sibling"] = new Sms(),
        ["decorated sibling"] = Wrap(new Sms(), static inner => inner.Send()),
        ["sibling with a logger"] = Wrap<ILogger<Sender>>(NullLogger<Sender>.Instance, static _ => "log"),
    };

    [Theory]
    [InlineData("base class", "(smtp)"), InlineData("concrete class", "(smtp)"), InlineData("nested", "((smtp))")]
    [InlineData("lazy", "(smtp)"), InlineData("factory", "(smtp)"), InlineData("list", "(smtp)")]
    public async Task A_decorated_class_runs_through_its_decorator_with_a_warning(string service, string expected)
    {
        using var log = new KeptLines();
        await using var cluster = new SwimTestCluster(
            swim => swim.AddTasks<Sender>().Services.AddSingleton(Services[service]).AddSingleton<ILoggerProvider>(log));

        Assert.Equal(expected, await (await cluster.Client.EnqueueAsync((Smtp s) => s.Send())).ResultAsync());
        Assert.Equal(expected, await cluster.Client.RunAsync(Flow.Step((Smtp s, int _) => s.Send()), 0));
        Assert.Contains("Smtp.Send would run in Wrapper", Assert.Single(log.All, static line => line.Event == 2323).Text);
    }

    [Theory, InlineData("sibling"), InlineData("decorated sibling"), InlineData("sibling with a logger")]
    public async Task A_class_that_the_service_cannot_hold_is_rejected(string service)
    {
        await using var cluster = new SwimTestCluster(swim => swim.AddTasks<Sender>().Services.AddSingleton(Services[service]));

        await Assert.ThrowsAsync<ArgumentException>(() => cluster.Client.EnqueueAsync((Smtp s) => s.Send()));
    }

    [Fact]
    public void A_host_that_has_not_started_accepts_a_subclass_of_the_registered_class()
    {
        using var services = new ServiceCollection().AddSwimNode().AddTasks<Sender>().Services.AddScoped<Sender, Smtp>()
            .BuildServiceProvider();
        Expression<Action<Smtp>> call = s => s.Send();

        Assert.Equal("message:send", HandlerLookup.Of(services).Find(JobCall.Read(call).Target).Task.Name);
    }

    private static Wrapper<T> Wrap<T>(T inner, Func<T, string> send) => new(inner, send);

    private abstract class Sender
    {
        [SwimTask("message:send")]
        public abstract string Send();
    }

    private sealed class Smtp : Sender
    {
        public override string Send() => "smtp";
    }

    private sealed class Sms : Sender
    {
        public override string Send() => "sms";
    }

    private sealed class Wrapper<T>(T inner, Func<T, string> send) : Sender
    {
        public override string Send() => $"({send(inner)})";
    }
}
