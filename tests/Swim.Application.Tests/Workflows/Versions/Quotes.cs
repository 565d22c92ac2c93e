using System.Text.Json;
using System.Text.Json.Serialization;
using Swim.Client.Workflows;

namespace Swim.Application.Tests.Workflows.Versions;

/// <summary>Releases of an application, which differ in the type of a quote.</summary>
public static class Quotes
{
    public sealed record Original(int Id = 7, decimal Total = 90);

    public sealed record Renamed(int Id)
    {
        public decimal Amount { get; init; }
    }

    public sealed record Mapped(int Id, [property: JsonPropertyName("total")] decimal Amount);

    public sealed record Reduced(int Id);

    public sealed record Extended(int Id, decimal Total, int Count);

    public sealed record Defaulted(int Id, decimal Total, int Count = 1);

    public interface IRemote<T>
    {
        [SwimTask("remote:send")]
        void Send(int copies, T[] quotes);

        [SwimTask("remote:quote")]
        T Quote();
    }

    public interface IRenamedRefund
    {
        [SwimTask("prices:charge")]
        void Charge();

        [SwimTask("refunds:repay")]
        void Refund(int order);

        [SwimTask("refunds:void", Aliases = ["refunds:old-void"])]
        void Release(int id = 0);
    }

    public interface IOriginalRefund
    {
        [SwimTask("prices:charge")]
        void Charge();

        [SwimTask("refunds:old-refund")]
        void Refund(int order);

        [SwimTask("refunds:old-void")]
        void Release(int order);
    }

    public sealed class Prices<T>
    {
        [SwimTask("prices:quote")]
        public T Quote() => Sample<T>();

        [SwimTask("prices:charge")]
        public int Charge() => 1;

        [SwimTask("prices:refund")]
        public string Refund(int payment, T quote) => $"{payment} {quote}";
    }

    public sealed class Methods<T>(WorkflowContext wf)
    {
        private static readonly SwimEvent<T> Offer = new("offer");

        [SwimWorkflow("take")]
        public Task TakeAsync(Dictionary<string, T[]> quotes, int days) => wf.DelayAsync(TimeSpan.FromDays(days + quotes.Count));

        [SwimWorkflow("store")]
        public async Task StoreAsync(string place)
        {
            var quote = Sample<T>();
            await (place switch
            {
                "unreceived result" => wf.CallAsync<T>("prices:pause", new { run = wf.WorkflowId }),
                "result" => wf.CallAsync((Prices<T> p) => p.Quote()),
                "result by name" => wf.CallAsync<T>("prices:quote"),
                "built-in result" => wf.CallAsync<T>("http:get", new { url = "http://localhost/stubbed" }),
                "open step" => wf.CallAsync((IRemote<T> r) => r.Send(1, new[] { quote })),
                "compensation" => wf.CallAsync((Prices<T> p) => p.Charge(), undo: (p, payment) => p.Refund(payment, quote)),
                "signal" => wf.WaitForAsync(Offer.For(7)),
                "unreceived signal of a child" => wf.CallAsync((Methods<T> m) => m.StoreAsync("unreceived signal")),
                _ => Task.CompletedTask,
            });
            await wf.DelayAsync(TimeSpan.FromDays(1));
        }
    }

    private static T Sample<T>() => JsonSerializer.Deserialize<T>("""{"id":7,"total":90}""", JsonSerializerOptions.Web)!;
}
