using GossipCluster.Extensions;

namespace Shop;

/// <summary>Empties the outbox. A folder stands for the mail server.</summary>
internal sealed class Mailer(Sales sales, IConfiguration configuration) : IDocumentHandler<Confirmation>
{
    public async Task HandleAsync(ChangedDocument<Confirmation> changed, CancellationToken cancel)
    {
        if (changed.IsDeleted) return;

        if (await sales.FindAsync(changed.Value.OrderId, cancel) is { } order) await SendAsync(changed.Value.To, order, cancel);
        await changed.DeleteAsync(cancel);
    }

    /// <summary>After a crash, a confirmation can come again. The number of its order lets the receiver recognize that.</summary>
    private Task SendAsync(string to, Order order, CancellationToken cancel)
    {
        var folder = Directory.CreateDirectory(configuration["Mail"] ?? "gossip-data/mail");
        var file = Path.Combine(folder.FullName, $"order-{order.Number}.txt");
        return File.WriteAllTextAsync(file, $"To {to}: thank you for order {order.Number}.", cancel);
    }
}
