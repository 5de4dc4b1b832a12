import RaftBase

/// An item of Azure's retail prices (`https://prices.azure.com/api/retail/prices`): a region's price and its start
/// date.
enum AzurePrice {
  /// Parses an item; nil unless it is an hourly spot price of a virtual machine.
  static func read(_ reader: inout JSONReader) throws(UserFileError) -> SpotPriceRecord? {
    var texts: [String: String] = [:]
    var time: CalendarTime?
    var price: HourlyRate?
    try reader.object { reader, key throws(UserFileError) in
      switch key {
      case "armSkuName", "armRegionName", "productName", "skuName", "unitOfMeasure", "currencyCode", "type":
        texts[key] = try reader.scalar()
      case "effectiveStartDate": time = try reader.time()
      case "retailPrice": price = HourlyRate(usdPerHour: try reader.scalar())
      default: try reader.skip()
      }
    }
    // The other price types are dev/test rates and reservations.
    guard texts["type"] ?? "Consumption" == "Consumption", texts["skuName"]?.hasSuffix(" Spot") == true,
      texts["unitOfMeasure"] == "1 Hour",
      let type = texts["armSkuName"], !type.isEmpty, let region = texts["armRegionName"], !region.isEmpty, let time
    else { return nil }
    if let currency = texts["currencyCode"], currency != "USD" {
      throw reader.error(found: "prices in \(currency)", expected: "USD, which the provider gives by default")
    }
    guard let price else { throw reader.error(found: "no retailPrice", expected: HourlyRate.expectation) }
    let product = texts["productName"]?.contains("Windows") == true ? "Windows" : PricePool.usualProduct
    return SpotPriceRecord(
      time: time, pool: PricePool(type: InstanceTypeName(type), zone: region, product: product), price: price)
  }
}
