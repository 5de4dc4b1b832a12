import RaftBase

/// An item of Azure's retail prices (`https://prices.azure.com/api/retail/prices`): a price in a region since a day.
enum AzurePrice {
  /// Reads an item; nil when it is no spot price of a virtual machine by the hour.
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
    // Others are for development alone, or for years ahead.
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
