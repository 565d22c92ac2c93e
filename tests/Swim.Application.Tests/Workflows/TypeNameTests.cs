using Swim.Client.Workflows;

namespace Swim.Application.Tests.Workflows;

public sealed class TypeNameTests
{
    // Stripe, Cosmos DB and NServiceBus have types with these names. A file that imports both namespaces would no longer compile.
    [Theory, InlineData("RequestOptions"), InlineData("SendOptions")]
    public void No_public_type_has_a_name_that_popular_libraries_use(string name) =>
        Assert.DoesNotContain(typeof(WorkflowContext).Assembly.ExportedTypes, type => type.Name == name);
}
